/**
 * The current step of a directed scene: its sentence, its question, and the way to the next one.
 */
import { useRef, useState } from 'preact/hooks'
import { nextAfter, STORY_FILE } from '../world/catalogue.ts'
import { OPENING } from '../world/scene.ts'
import type { Branch } from './branches.ts'
import type { Clock } from './clock.ts'
import { DecisionLink } from './decisions.tsx'
import { plainNumbers } from './labels.ts'
import { IS_EMBEDDED, IS_TRIAL } from './mode.ts'
import { prefersReducedMotion } from './reveal.ts'
import { Terms } from './terms.tsx'
import type { Lab } from './use-lab.ts'

interface GuideProps {
  readonly branch: Branch
  readonly clock: Clock
  readonly open: Lab['open']
}

export function Guide({ branch, clock, open }: GuideProps) {
  const { scene, playback } = branch
  const [guesses, setGuesses] = useState<Readonly<Record<number, string>>>({})
  const button = useRef<HTMLButtonElement>(null)

  const { steps, title, rule } = playback.run
  const index = Math.max(0, playback.stepAt(clock.beat))
  const step = steps[index]
  const [takeover] = scene.actions
  if (step === undefined || (takeover && clock.beat >= playback.beatAt(takeover.at))) {
    return (
      <section class="guide" aria-label="Guide">
        <p>You have taken over, so the script has stopped.</p>
        <button type="button" onClick={() => void open({ ...scene, actions: [] })}>
          Restart the scene
        </button>
      </section>
    )
  }

  const isLast = index === steps.length - 1 && takeover === undefined
  const proceed = () => {
    // A second click, or a reader who wants no motion, jumps to the next step.
    const jumps = clock.isPlaying || prefersReducedMotion()
    if (jumps) clock.seek(playback.beatAt(steps[index + 1]?.at ?? takeover?.at ?? step.at))
    clock.play(!jumps)
  }
  const guess = (choice: string) => {
    setGuesses({ ...guesses, [index]: choice })
    // The chosen button disappears, and the keyboard would lose its place.
    button.current?.focus({ preventScroll: true })
    proceed()
  }
  const goBack = () => {
    clock.play(false)
    clock.seek(playback.beatAt(steps[index - 1]!.at))
    // The first step has no such button.
    if (index === 1) button.current?.focus({ preventScroll: true })
  }

  // Beside a trial, the code pane shows the whole story with its answers.
  const isAsking = step.choices !== undefined && !clock.isPlaying && !IS_TRIAL
  const proceedLabel = isAsking ? 'Just show me' : 'Continue'

  return (
    <section class="guide" aria-label="Guide">
      <p class="progress">
        <b>{title}</b>{' '}
        <span>
          {index > 0 && <BackButton onClick={goBack} />}
          {takeover ? '' : `${index + 1} of ${steps.length}`}
        </span>
      </p>
      <div aria-live="polite">
        {step.faults !== '' && <p class="injected">{step.faults}</p>}
        {step.answer !== undefined && <Verdict answer={step.answer} guess={guesses[index - 1]} />}
        <p class="step">
          <Terms text={plainNumbers(step.text)} />
        </p>
        {isLast && rule !== '' && (
          <p class="rule">
            <b>The rule:</b> {rule}
          </p>
        )}
      </div>
      <p class="buttons">
        {isAsking &&
          step.choices?.map((choice) => (
            <button type="button" class="choice" key={choice} onClick={() => guess(choice)}>
              {choice}
            </button>
          ))}
        {isLast ? (
          finalButtonOf({ branch, clock, open })
        ) : (
          <button
            type="button"
            class={isAsking || clock.isPlaying ? 'quiet' : 'primary'}
            ref={button}
            onClick={proceed}
          >
            {clock.isPlaying ? 'Skip ahead' : proceedLabel}
          </button>
        )}
        <DecisionLink {...{ playback, clock }} play={scene.play} />
      </p>
    </section>
  )
}

function BackButton({ onClick }: { readonly onClick: () => void }) {
  return (
    <button
      type="button"
      class="quiet back"
      aria-label="Previous step"
      title="Previous step"
      onClick={onClick}
    >
      ‹
    </button>
  )
}

/** Not a component, so that Preact reuses the element of "Continue", which may have the focus. */
function finalButtonOf({ branch: { scene, playback }, clock, open }: GuideProps) {
  if (IS_EMBEDDED || scene.play === STORY_FILE.play) {
    return (
      <button type="button" onClick={() => clock.seek(playback.start)}>
        Again
      </button>
    )
  }

  const next = nextAfter(scene.play)
  return (
    <button
      type="button"
      class="primary next"
      onClick={() => void open({ ...OPENING, yours: scene.yours, play: next.play })}
    >
      Next: {next.title}
    </button>
  )
}

function Verdict({
  answer,
  guess,
}: {
  readonly answer: string
  readonly guess: string | undefined
}) {
  if (guess === undefined) return <p class="verdict">Answer: {answer}.</p>
  if (guess === answer) return <p class="verdict correct">Right: {answer}.</p>
  return (
    <p class="verdict wrong">
      You said: {guess}. What happened: {answer}.
    </p>
  )
}

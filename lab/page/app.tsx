/**
 * The page: a stage, a time line, and what is told. It shows recorded runs and decides nothing.
 * After each action the run is played again.
 */
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import { FIRST_STEPS, SANDBOX } from '../world/catalogue.ts'
import { addressOf } from '../world/scene.ts'
import { activeFaults, type Branch } from './branches.ts'
import { Card } from './card.tsx'
import { ClientForm } from './client-form.tsx'
import type { Clock } from './clock.ts'
import { Controls } from './controls.tsx'
import { FirstDeed, Header, NextStep } from './header.tsx'
import { Invariants } from './invariants.tsx'
import { Legend, MemoizedLogs } from './logs.tsx'
import { Narration } from './narration.tsx'
import type { Playback } from './playback.ts'
import { Quiz } from './quiz.tsx'
import { Runs } from './runs.tsx'
import { Share } from './share.tsx'
import { type Choice, Stage } from './stage.tsx'
import { Timeline } from './timeline.tsx'
import { type Lab, useLab } from './use-lab.ts'
import { ask } from './worker-client.ts'

export function App() {
  const lab = useLab()
  const branch = lab.branches[lab.number]
  if (branch === undefined) return <p class="waiting">{lab.error ?? 'The servers start …'}</p>
  return <Play lab={lab} branch={branch} />
}

function Play({ lab, branch }: { readonly lab: Lab; readonly branch: Branch }) {
  const { error, isBusy, act } = lab
  const { scene, playback } = branch
  const { live, about } = playback.run
  const [isWaiting, setWaiting] = useState(false)
  const [urged, setUrged] = useState(0)
  // While a question is open, Play leads to it.
  const play = (plays: boolean) =>
    plays && isWaiting ? setUrged(urged + 1) : lab.clock.play(plays)
  const clock = { ...lab.clock, play }
  const onWait = (waits: boolean) => {
    setWaiting(waits)
    setUrged(0)
  }
  const { beat, seek, isPlaying } = clock
  const at = playback.timeAt(beat)
  const [choice, choose] = useState<Choice | null>(null)
  // A bug of the museum is there to be seen, not to be guessed, and a storm has too many questions.
  const [isAsked, setAsked] = useState(about === '' && scene.play !== 'storm')
  const isLesson = FIRST_STEPS.some(({ play }) => play === scene.play)
  const [frame, width] = useWidth()
  const trouble = activeFaults(branch, at)
  useKeys(clock, playback, () => choose(null))
  // Sixty times a second, only what moves is drawn again.
  const head = useMemo(
    () => <Header scene={scene} playback={playback} open={lab.open} />,
    [scene, playback],
  )
  const [since, count] = [playback.firstParagraphAt(at), playback.paragraphCountAt(at)]
  const isPaused =
    !isPlaying &&
    !isWaiting &&
    playback.run.pauses.slice(0, -1).some((one) => Math.abs(playback.beatAt(one) - beat) < 1e-6)
  const narration = useMemo(
    () => (
      <Narration
        {...{ playback, since, count, isPaused }}
        seek={(to) => seek(playback.beatAt(to))}
      />
    ),
    [playback, since, count, isPaused],
  )
  return (
    <>
      {head}
      <main class={isLesson ? 'lesson' : playback.run.hosts.length === 0 ? 'reading' : undefined}>
        <div class="left">
          <div class="frame" ref={frame}>
            {width > 0 && (
              <Stage
                {...{ playback, beat, width, choice, choose, ...trouble }}
                isStill={!isPlaying}
              />
            )}
            {isBusy && <span class="busy">playing …</span>}
          </div>
          <Controls {...{ playback, clock, at, act, isWaiting, isLesson }} />
          <Timeline
            playback={playback}
            beat={beat}
            actions={scene.actions}
            hidesFuture={isAsked}
            seek={seek}
          />
          {live && (
            <section class="books" aria-label="The servers' logs">
              <MemoizedLogs playback={playback} at={at} width={width} />
              <Legend />
            </section>
          )}
          {live && (!isLesson || scene.actions.length > 0) && (
            <Runs lab={lab} at={at} width={width} />
          )}
        </div>
        <div class="right">
          {error !== null && <p class="error">{error}</p>}
          {scene.play === SANDBOX.play &&
            lab.branches.length === 1 &&
            scene.actions.length === 0 &&
            choice === null && <FirstDeed />}
          <Invariants playback={playback} at={at} isBrief={isLesson} />
          {isAsked && <Quiz playback={playback} clock={lab.clock} urged={urged} onWait={onWait} />}
          {choice !== null && (
            <Card
              {...{ playback, at, choice, choose, act, ...trouble }}
              inspect={(host) =>
                ask<'inspect'>({
                  kind: 'inspect',
                  address: addressOf(scene),
                  until: branch.until,
                  at,
                  host,
                })
              }
            />
          )}
          {narration}
          {beat >= playback.beatAt(playback.run.pauses.at(-1) ?? playback.run.until) && (
            <NextStep scene={scene} open={lab.open} />
          )}
          {live && !isLesson && (
            <label class="ask">
              <input
                type="checkbox"
                checked={isAsked}
                onChange={(event) => setAsked(event.currentTarget.checked)}
              />{' '}
              Ask me what will happen, before it does
            </label>
          )}
          {live && !isLesson && <ClientForm act={act} />}
          <Share scene={scene} at={at} until={branch.until} />
        </div>
      </main>
    </>
  )
}

/** Space plays and pauses, the arrows go from event to event, Escape closes what was chosen. */
function useKeys(clock: Clock, playback: Playback, close: () => void): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const { target, key } = event
      const isTyping = target instanceof HTMLInputElement || target instanceof HTMLSelectElement
      if (isTyping || event.altKey || event.ctrlKey || event.metaKey) return
      if (key === ' ' && !(target instanceof HTMLElement && target.matches('button, summary')))
        clock.play(!clock.isPlaying)
      else if (key === 'Escape') return close()
      else if (key === 'ArrowRight' || key === 'ArrowLeft') {
        clock.play(false)
        clock.seek(playback.stopFrom(clock.beat, key === 'ArrowRight' ? 1 : -1))
      } else return
      event.preventDefault()
    }
    addEventListener('keydown', onKey)
    return () => removeEventListener('keydown', onKey)
  })
}

/** The width of an element, as it changes. */
function useWidth() {
  const element = useRef<HTMLDivElement>(null)
  const [width, setWidth] = useState(0)
  useEffect(() => {
    const { current } = element
    if (current === null) return
    const observer = new ResizeObserver(() => setWidth(current.clientWidth))
    observer.observe(current)
    return () => observer.disconnect()
  }, [])
  return [element, width] as const
}

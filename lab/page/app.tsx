/**
 * The page: the stage with its controls, and the text beside it. The page only displays
 * recorded runs. After each action of the reader, the worker records the run again.
 */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import { SANDBOX, STORY_FILE } from '../world/catalogue.ts'
import { addressOf } from '../world/scene.ts'
import { type Branch, nameOf } from './branches.ts'
import { Card } from './card.tsx'
import { ClientForm } from './client-form.tsx'
import type { Clock } from './clock.ts'
import { Controls } from './controls.tsx'
import { DecisionLink } from './decisions.tsx'
import { Edited } from './edited.tsx'
import { Bug, useBeside } from './exhibit.tsx'
import { Guide } from './guide.tsx'
import { Header } from './header.tsx'
import { Invariants } from './invariants.tsx'
import { IS_EMBEDDED, IS_FRONT } from './mode.ts'
import { Narration } from './narration.tsx'
import { OwnRun } from './own-run.tsx'
import type { Playback } from './playback.ts'
import { Quiz } from './quiz.tsx'
import { Runs } from './runs.tsx'
import type { Selection } from './selection.ts'
import { Share } from './share.tsx'
import { Frame } from './stage/frame.tsx'
import { Legend } from './stage/logs.tsx'
import { statusOf } from './stage/sides.ts'
import type { Interaction } from './stage/stage.tsx'
import { Timeline } from './timeline.tsx'
import { useTrial } from './trial.ts'
import { type Lab, useLab } from './use-lab.ts'
import { ask, editedPaths } from './worker-client.ts'

export function App() {
  const lab = useLab()
  const branch = lab.branches[lab.number]
  useTrial(lab)
  if (branch !== undefined) return <Page lab={lab} branch={branch} />
  if (lab.error === null) return <p class="waiting">The servers start …</p>
  return (
    <>
      <Edited applied={editedPaths()} outdated={[]} />
      <p class="error">{lab.error}</p>
    </>
  )
}

function Page({ lab, branch }: { readonly lab: Lab; readonly branch: Branch }) {
  const { error, act, open } = lab
  const { scene, playback, until } = branch
  const { canAct, bug, hosts, failure } = playback.run
  const isDirected = playback.run.steps.length > 0
  const isFree = canAct && (!isDirected || scene.actions.length > 0)

  // An exhibit is there to be watched, and a storm would ask too many questions.
  const [asks, setAsks] = useState(
    bug === '' && scene.play !== 'storm' && !IS_FRONT && !IS_EMBEDDED,
  )
  const { clock, isWaiting, urged, onWait } = useWaitingClock(lab.clock)
  const { beat, seek } = clock
  const at = playback.timeAt(beat)
  const [selection, select] = useState<Selection | null>(null)
  const [isComparing, setComparing] = useState(false)
  const faults = playback.faultsAt(at)
  useKeys(clock, playback, () => select(null))

  // These parts do not change from frame to frame.
  const header = useMemo(() => <Header {...{ scene, playback, open }} />, [scene, playback])
  const since = playback.firstParagraphAt(at)
  const count = playback.paragraphCountAt(at)
  const narration = useMemo(
    () => <Narration {...{ playback, since, count }} seek={(to) => seek(playback.beatAt(to))} />,
    [playback, since, count],
  )

  const inspect = (host: string) =>
    ask<'inspect'>({ kind: 'inspect', address: addressOf(scene), until, at, host })
  const isFigure = IS_EMBEDDED && isDirected && !isFree
  // A figure cannot play beyond its last step, but an edit's violation may come after that.
  const isAtLastStep = isFigure && playback.stepAt(beat) === playback.run.steps.length - 1
  const isUntouched = scene.play === SANDBOX.play && scene.actions.length === 0 && !selection

  return (
    <>
      {header}
      <Edited {...playback.run.edited} />
      <main class={mainClassOf(hosts, isFigure)}>
        {/* The guide comes first, so that the keyboard reaches its button before the stage. */}
        {isDirected && <Guide {...{ branch, clock, open }} />}
        <div class="left">
          <Stages {...{ lab, branch, isComparing, selection, select }} {...(canAct && { act })} />
          {IS_FRONT && <p class="status">{statusOf({ playback, at, faults })}</p>}
          <Controls {...{ playback, clock, faults, act, isWaiting }} />
          <Timeline {...{ playback, beat, seek }} actions={scene.actions} hidesFuture={asks} />
          <Legend playback={playback} />
        </div>
        <div class="right">
          {error !== null && <p class="error">{error}</p>}
          {failure !== '' && <p class="error">{failure}</p>}
          {IS_EMBEDDED && !isDirected && (
            <DecisionLink {...{ playback, clock }} play={scene.play} />
          )}
          <OwnRun {...{ lab, branch }} />
          {isUntouched && <Welcome />}
          <Invariants
            playback={playback}
            at={isAtLastStep ? playback.run.until : at}
            isBrief={isDirected}
          />
          {bug !== '' && scene.variant === '' && <Bug branch={branch} />}
          {asks && isFree && (
            <Quiz
              key={addressOf(scene)}
              {...{ playback, urged, onWait }}
              clock={lab.clock}
              since={isDirected ? (scene.actions[0]?.at ?? 0) : 0}
            />
          )}
          {selection && <Card {...{ ...faults, playback, at, selection, select, act, inspect }} />}
          {isDirected && !isFree ? (
            <details class="raw">
              <summary>What the servers and clients report</summary>
              {narration}
            </details>
          ) : (
            narration
          )}
          {canAct && <Runs {...{ lab, isComparing, setComparing }} />}
          {isFree && <QuizSwitch {...{ asks, setAsks }} />}
          {isFree && <ClientForm act={act} />}
          {(canAct || !playback.run.live) && scene.play !== STORY_FILE.play && (
            <Share {...{ scene, at, until }} isEdited={playback.run.edited.applied.length > 0} />
          )}
        </div>
      </main>
    </>
  )
}

function mainClassOf(hosts: readonly string[], isFigure: boolean): string | undefined {
  if (hosts.length === 0) return 'reading'
  return isFigure ? 'figure' : undefined
}

interface QuizSwitchProps {
  readonly asks: boolean
  readonly setAsks: (asks: boolean) => void
}

function QuizSwitch({ asks, setAsks }: QuizSwitchProps) {
  return (
    <label class="ask">
      <input
        type="checkbox"
        checked={asks}
        onChange={(event) => setAsks(event.currentTarget.checked)}
      />{' '}
      Ask me what will happen
    </label>
  )
}

function Welcome() {
  return (
    <p class="welcome">
      These are the course’s real servers. A theatre sells a seat through them twice a second.{' '}
      <b>Try this:</b> kill the leader, click a server, drag from one server to another to cut their
      link, or drag down through a gap to split the network.
    </p>
  )
}

interface StagesProps extends Interaction {
  readonly lab: Lab
  readonly branch: Branch
  readonly isComparing: boolean
}

/** The stage of the run, beside that of a variant or of another branch. */
function Stages({ lab, branch, isComparing, ...interaction }: StagesProps) {
  const { branches, number, clock, isBusy } = lab
  const { playback } = branch
  const at = playback.timeAt(clock.beat)

  const beside = useBeside(branch)
  const other = isComparing && branches.length > 1 ? branches.at(number === 0 ? -1 : 0) : undefined
  const second = other?.playback ?? beside
  const secondAt = other || !beside ? at : beside.timeBeside(playback, at)
  const titles = other
    ? ['This run', `At the same moment: ${nameOf(other)}`]
    : playback.run.beside?.titles

  // A phone has room for one stage at a time.
  const [isSwapped, setSwapped] = useState(false)
  const momentOf = (one: Playback, time: number) => ({
    playback: one,
    at: time,
    faults: one.faultsAt(time),
    focus: one.focusAt(one.beatAt(time)),
  })

  return (
    <section
      class={`stages${second ? ' compared' : ''}${second && isSwapped ? ' shows-second' : ''}`}
      aria-label="The ensemble"
    >
      <div>
        {second && <h2>{titles?.[0]}</h2>}
        <Frame
          {...interaction}
          moment={momentOf(playback, at)}
          beat={clock.beat}
          isStill={!clock.isPlaying}
        />
      </div>
      {second && (
        <div class="second">
          <h2>{titles?.[1]}</h2>
          <Frame
            moment={momentOf(second, secondAt)}
            beat={second.beatAt(secondAt)}
            isStill={false}
            selection={null}
            select={() => undefined}
          />
        </div>
      )}
      {second && (
        <button type="button" class="swap" onClick={() => setSwapped(!isSwapped)}>
          Show the other run
        </button>
      )}
      {isBusy && <span class="busy">simulating …</span>}
    </section>
  )
}

/** While a question of the quiz is open, Play draws attention to it instead of playing. */
function useWaitingClock(clock: Clock) {
  const [isWaiting, setWaiting] = useState(false)
  const [urged, setUrged] = useState(0)
  const play = (plays: boolean) => (plays && isWaiting ? setUrged(urged + 1) : clock.play(plays))
  const onWait = (waits: boolean) => {
    setWaiting(waits)
    setUrged(0)
  }
  return { clock: { ...clock, play }, isWaiting, urged, onWait }
}

/** Space plays and pauses, the arrows go from event to event, and Escape closes the card. */
function useKeys(clock: Clock, playback: Playback, close: () => void): void {
  // A plain effect runs a frame later, and until then a key would act on the previous position.
  useLayoutEffect(() => {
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

/** The lab's state: the branches of a run, the current one, and the actions that create more. */
import { useEffect, useState } from 'preact/hooks'
import { STORY_FILE } from '../world/catalogue.ts'
import { addressOf, OPENING, type Scene, sceneAt } from '../world/scene.ts'
import { type Branch, type UntimedAction, withActions } from './branches.ts'
import { type Clock, useClock } from './clock.ts'
import { IS_EMBEDDED, IS_FRONT, IS_STILL, IS_TRIAL, MODE_PARAMETERS } from './mode.ts'
import { Playback } from './playback.ts'
import { prefersReducedMotion } from './reveal.ts'
import { onRunRequest } from './stored-edits.ts'
import { ask, chooseEdits, editedPaths } from './worker-client.ts'

/** How much of an endless scene is recorded at a time, in ms. */
const CHUNK = 5000
/** An endless scene is extended this many beats before its end. */
const AHEAD = 4
/** The latest time that an address may name, because everything before it has to be simulated. */
const LATEST = 600_000

export interface Lab {
  readonly branches: readonly Branch[]
  readonly number: number
  readonly clock: Clock
  readonly isBusy: boolean
  readonly error: string | null
  /** Opens another scene. */
  readonly open: (scene: Scene) => Promise<void>
  /** Performs actions, by default at the current position, and records the run again. */
  readonly act: (...untimed: UntimedAction[]) => Promise<void>
  /** Records this run again without one of its actions. */
  readonly undo: (index: number) => Promise<void>
  /** Shows another run at the same moment. */
  readonly compare: (number: number) => void
}

export function useLab(): Lab {
  const { branches, setBranches, number, setNumber, clock, isBusy, error, setError, load } =
    useBranches()
  const branch = branches[number]

  const open = async (scene: Scene, moment = openingOf, from?: number) => {
    clock.play(false)
    setBranches([])
    setError(null)

    // If the scene cannot be played, show the sandbox beside the error. A reader's file or edit
    // keeps its address, so that it can be tried again.
    const isReaders = scene.play === STORY_FILE.play || IS_TRIAL || editedPaths().length > 0
    const playback =
      (await load(scene, (from ?? 0) + CHUNK, 0, moment)) ??
      (scene === OPENING || isReaders ? null : await load(OPENING, CHUNK, 0, openingOf))

    // A directed scene, an own run and a shared moment wait for the reader.
    const waits = playback?.run.steps.length !== 0 || playback.run.own || from !== undefined
    if (!waits && !isStill()) clock.play(true)
  }

  const act: Lab['act'] = async (...untimed) => {
    if (branch === undefined) return
    setError(null)
    const now = Math.round(branch.playback.timeAt(clock.current()) * 1000) / 1000
    if (!branch.playback.storyAt(now).live)
      return setError('This part of the run has no ensemble. Move to a part that shows logs.')

    const actions = untimed.map((action) => ({ at: now, ...action }) as Scene['actions'][number])
    const next = withActions(branch.scene, actions)
    const at = Math.min(now, actions[0]?.at ?? now)
    const done = await load(
      next.scene,
      Math.max(branch.until, at + CHUNK),
      next.forks ? branches.length : number,
      (playback) => playback.beatAt(at),
    )
    if (done !== null && !isStill()) clock.play(true)
  }

  const undo = async (index: number) => {
    if (branch === undefined) return
    setError(null)
    const at = branch.playback.timeAt(clock.current())
    const actions = branch.scene.actions.filter((_, i) => i !== index)

    const undisturbed = branches.findIndex(({ scene }) => scene.actions.length === 0)
    if (actions.length === 0 && undisturbed >= 0) {
      // Without actions, this branch equals the undisturbed one.
      compare(undisturbed)
      return setBranches(branches.filter((_, i) => i !== number))
    }
    await load({ ...branch.scene, actions }, branch.until, number, (playback) =>
      playback.beatAt(at),
    )
  }

  const compare = (other: number) => {
    const from = branch
    const to = branches[other]
    if (from === undefined || to === undefined) return
    setNumber(other)
    clock.seek(to.playback.beatAt(from.playback.timeAt(clock.current())))
  }

  /** Opens a scene as a new entry of the browser's history, so that Back returns to this one. */
  const navigate = (scene: Scene) => {
    if (!IS_EMBEDDED && !IS_FRONT) history.pushState(null, '', location.href)
    return open(scene)
  }

  useAddress((address) => {
    try {
      void open(sceneAt(address), momentIn(address), timeIn(address))
    } catch (reason) {
      void open(OPENING).then(() => setError(messageOf(reason)))
    }
  })

  const isShort = branch?.playback.run.endless === true && clock.beat > branch.playback.end - AHEAD
  useEffect(() => {
    if (branch === undefined || !isShort || isBusy) return
    const at = branch.playback.timeAt(clock.current())
    void load(branch.scene, branch.until + CHUNK, number, (playback) =>
      Math.max(playback.beatAt(at), clock.current()),
    )
  }, [isShort, isBusy])

  return { branches, number, clock, isBusy, error, open: navigate, act, undo, compare }
}

/** The recorded branches, and the clock that plays the current one. */
function useBranches() {
  const [branches, setBranches] = useState<readonly Branch[]>([])
  const [number, setNumber] = useState(0)
  const [isBusy, setBusy] = useState(true)
  const [error, setError] = useState<string | null>(null)
  const branch = branches[number]
  const clock = useClock(
    (from, to) => (branch === undefined ? from : stopWithin(branch, from, to)),
    branch?.playback.end ?? 0,
    IS_FRONT ? 2 : 1,
  )

  /** Records a scene as the branch at this index. `moment` chooses the beat to show. */
  const load = async (
    scene: Scene,
    until: number,
    place: number,
    moment: (playback: Playback) => number,
  ): Promise<Playback | null> => {
    setBusy(true)
    try {
      const run = await ask<'run'>({ kind: 'run', address: addressOf(scene), until })
      // The front page has no use for the spare observer.
      const hosts = run.hosts.filter((host) => !IS_FRONT || !run.observers.includes(host))
      const playback = new Playback({ ...run, hosts })

      setBranches((before) => [
        ...before.slice(0, place),
        { scene, playback, until: run.until },
        ...before.slice(place + 1),
      ])
      setNumber(place)
      clock.seek(moment(playback))
      history.replaceState(null, '', `?${addressOf(scene)}${MODE_PARAMETERS}`)
      return playback
    } catch (reason) {
      setError(messageOf(reason))
      return null
    } finally {
      setBusy(false)
    }
  }

  return { branches, setBranches, number, setNumber, clock, isBusy, error, setError, load }
}

/** Opens the page's address at the start, after Back, and when the reader runs other edits. */
function useAddress(open: (address: string) => void): void {
  useEffect(() => {
    const first = location.search
    const openCurrent = () => open(location.search)
    openCurrent()
    addEventListener('popstate', openCurrent)
    const stopListening = onRunRequest((edits) => {
      // Only a figure's first address names the part that its chapter quotes.
      if (chooseEdits(edits)) open(IS_EMBEDDED ? first : location.search)
    })
    return () => {
      removeEventListener('popstate', openCurrent)
      stopListening()
    }
  }, [])
}

/** The time in an address, in ms. */
function timeIn(address: string): number | undefined {
  const at = Number(new URLSearchParams(address).get('at') ?? Number.NaN)
  return at >= 0 && at <= LATEST ? at : undefined
}

/** The beat that an address names: by a time, a directed scene's step, or a chapter's heading. */
function momentIn(address: string): (playback: Playback) => number {
  const at = timeIn(address)
  const part = new URLSearchParams(address).get('part')
  const step = Number(new URLSearchParams(address).get('step') ?? 0)
  if (step > 0)
    return (playback) => playback.beatAt(playback.run.steps.slice(0, step).at(-1)?.at ?? 0)
  if (at !== undefined) return (playback) => Math.max(playback.start, playback.beatAt(at))
  if (part !== null && Number(part) > 0) return (playback) => playback.partAt(Number(part))
  return openingOf
}

/** Whether nothing moves until the reader presses Play. */
function isStill(): boolean {
  return prefersReducedMotion() || IS_STILL
}

function openingOf({ opening }: Playback): number {
  return opening
}

/** Playback stops at each step of a directed scene, at a later violation, and at the end. */
function stopWithin({ playback }: Branch, from: number, to: number): number | null {
  const { violations, steps } = playback.run
  const stops = [...violations.filter(({ at }) => at > (steps.at(-1)?.at ?? 0)), ...steps].map(
    ({ at }) => playback.beatAt(at),
  )
  const next = stops.filter((beat) => beat > from && beat <= to)
  if (next.length > 0) return Math.min(...next)
  return to < playback.end || playback.run.endless ? null : playback.end
}

function messageOf(reason: unknown): string {
  return reason instanceof Error ? reason.message : String(reason)
}

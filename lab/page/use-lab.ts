/** The runs that there are, which of them is shown, and how another one comes about. */
import { useEffect, useState } from 'preact/hooks'
import { addressOf, OPENING, type Scene, sceneAt } from '../world/scene.ts'
import { type Branch, withActions } from './branches.ts'
import type { Deed } from './card.tsx'
import { type Clock, useClock } from './clock.ts'
import { Playback } from './playback.ts'
import { isCalm } from './reveal.ts'
import { ask } from './world.ts'

/** How much of an endless scene is played at a time, in ms. */
const PORTION = 5000
/** So many beats before its end an endless scene is played further. */
const AHEAD = 4
/** The latest time that an address may name: what lies before it has to be played. */
const LATEST = 600_000

export interface Lab {
  readonly takes: readonly Branch[]
  readonly number: number
  readonly clock: Clock
  readonly isBusy: boolean
  readonly error: string | null
  /** Opens another scene. */
  readonly open: (scene: Scene) => Promise<void>
  /** Does something at this moment, or at the time that a deed names: what follows is played again. */
  readonly act: (...deeds: Deed[]) => Promise<void>
  /** Plays this run without one of the things that were done. */
  readonly undo: (index: number) => Promise<void>
  /** Shows another run at the same moment. */
  readonly compare: (number: number) => void
}

export function useLab(): Lab {
  const [takes, setTakes] = useState<readonly Branch[]>([])
  const [number, setNumber] = useState(0)
  const [isBusy, setBusy] = useState(true)
  const [error, setError] = useState<string | null>(null)
  const take = takes[number]
  const clock = useClock((from, to) => (take === undefined ? from : stopWithin(take, from, to)))

  /** Plays a scene and puts it in this place. `moment` finds where one looks in. */
  const load = async (
    scene: Scene,
    until: number,
    place: number,
    moment: (show: Playback) => number,
  ): Promise<Playback | null> => {
    setBusy(true)
    try {
      const reel = await ask<'reel'>({ kind: 'reel', address: addressOf(scene), until })
      const show = new Playback(reel)
      setTakes((before) => [
        ...before.slice(0, place),
        { scene, show, until: reel.until },
        ...before.slice(place + 1),
      ])
      setNumber(place)
      clock.seek(moment(show))
      history.replaceState(null, '', `?${addressOf(scene)}${keptParts()}`)
      return show
    } catch (reason) {
      setError(sentenceOf(reason))
      return null
    } finally {
      setBusy(false)
    }
  }

  const open = async (scene: Scene, moment = openingOf, from = 0) => {
    clock.play(false)
    setTakes([])
    setError(null)
    // A scene that cannot be played is replaced by the usual one, beside which stands what was wrong.
    const show =
      (await load(scene, from + PORTION, 0, moment)) ??
      (scene === OPENING ? null : await load(OPENING, PORTION, 0, openingOf))
    // Where there is something to read first, the reader begins.
    if (show?.reel.pauses.length === 0 && !isStill()) clock.play(true)
  }

  const act: Lab['act'] = async (...deeds) => {
    if (take === undefined) return
    setError(null)
    const now = Math.round(take.show.timeAt(clock.current()) * 1000) / 1000
    const actions = deeds.map((deed) => ({ at: now, ...deed }) as Scene['actions'][number])
    const next = withActions(take.scene, actions)
    const at = Math.min(now, actions[0]?.at ?? now)
    const done = await load(
      next.scene,
      Math.max(take.until, at + PORTION),
      next.forks ? takes.length : number,
      (show) => show.beatAt(at),
    )
    if (done !== null && !isStill()) clock.play(true)
  }

  const undo = async (index: number) => {
    if (take === undefined) return
    setError(null)
    const at = take.show.timeAt(clock.current())
    const actions = take.scene.actions.filter((_, i) => i !== index)
    const undisturbed = takes.findIndex(({ scene }) => scene.actions.length === 0)
    if (actions.length === 0 && undisturbed >= 0) {
      // Nothing is left that would make this run another one.
      compare(undisturbed)
      return setTakes(takes.filter((_, i) => i !== number))
    }
    await load({ ...take.scene, actions }, take.until, number, (show) => show.beatAt(at))
  }

  const compare = (other: number) => {
    const [from, to] = [take, takes[other]]
    if (from === undefined || to === undefined) return
    setNumber(other)
    clock.seek(to.show.beatAt(from.show.timeAt(clock.current())))
  }

  // The address is read once.
  useEffect(() => {
    try {
      void open(sceneAt(location.search), momentIn(location.search), timeIn(location.search))
    } catch (reason) {
      void open(OPENING).then(() => setError(sentenceOf(reason)))
    }
  }, [])

  const isShort = take?.show.reel.endless === true && clock.beat > take.show.end - AHEAD
  useEffect(() => {
    if (take === undefined || !isShort || isBusy) return
    const at = take.show.timeAt(clock.current())
    void load(take.scene, take.until + PORTION, number, (show) =>
      Math.max(show.beatAt(at), clock.current()),
    )
  }, [isShort, isBusy])

  return { takes, number, clock, isBusy, error, open, act, undo, compare }
}

/** The time that an address names, in ms; 0: none. */
function timeIn(address: string): number {
  const at = Number(new URLSearchParams(address).get('at') ?? 0)
  return at > 0 && at <= LATEST ? at : 0
}

/** Where an address wants to be looked into: at a time, or at the n-th heading of the story. */
function momentIn(address: string): (show: Playback) => number {
  const at = timeIn(address)
  const part = new URLSearchParams(address).get('part')
  if (at > 0) return (show) => Math.max(show.start, show.beatAt(at))
  if (part !== null && Number(part) > 0) return (show) => show.partAt(Number(part))
  return openingOf
}

/** What an address says of the page and not of the run. */
function keptParts(): string {
  const parts = new URLSearchParams(location.search)
  return ['embed', 'still'].map((name) => (parts.has(name) ? `&${name}=1` : '')).join('')
}

/** Whether nothing moves until the reader presses Play. */
function isStill(): boolean {
  return isCalm() || new URLSearchParams(location.search).has('still')
}

function openingOf({ opening }: Playback): number {
  return opening
}

/** Where the show stops by itself: at a broken promise, where there is something to read, and at the end. */
function stopWithin({ show }: Branch, from: number, to: number): number | null {
  const stops = [...show.reel.broken.map(({ at }) => at), ...show.reel.pauses].map((at) =>
    show.beatAt(at),
  )
  const next = stops.filter((beat) => beat > from && beat <= to)
  if (next.length > 0) return Math.min(...next)
  if (to < show.end) return null
  return show.end
}

function sentenceOf(reason: unknown): string {
  return reason instanceof Error ? reason.message : String(reason)
}

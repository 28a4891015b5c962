/** What is played, and what else could be. */

import { MUSEUM_NAMES, SWAPPED } from 'virtual:source-links'
import { useState } from 'preact/hooks'
import {
  CHAPTERS,
  type Entry,
  FIRST_STEPS,
  SANDBOX,
  STORM,
  usualVariant,
} from '../world/catalogue.ts'
import { addressOf, OPENING, type Scene } from '../world/scene.ts'
import { listed } from './labels.ts'
import type { Playback } from './playback.ts'
import { ask } from './worker-client.ts'

export interface HeaderProps {
  readonly scene: Scene
  readonly playback: Playback
  readonly open: (scene: Scene) => Promise<void>
}

export function Header({ scene, playback, open }: HeaderProps) {
  const { endings, counts } = playback.run
  const isEmbedded = 'embed' in document.documentElement.dataset
  const isLesson = FIRST_STEPS.some(({ play }) => play === scene.play)
  const isDoor = scene.play === SANDBOX.play && !isEmbedded
  const go = (change: Partial<Scene>) =>
    void open({ ...OPENING, yours: scene.yours, play: scene.play, seed: scene.seed, ...change })
  return (
    <header>
      <a class="home" href="../index.html" target="_self">
        ZooKeeper from scratch
      </a>
      <div class="choices">
        <SceneChoice play={scene.play} go={go} />
        {counts.length > 1 && (
          <select
            aria-label="Servers"
            value={scene.servers || counts[0]}
            onChange={({ currentTarget: { value } }) =>
              go({ servers: Number(value) === counts[0] ? 0 : Number(value) })
            }
          >
            {counts
              .toSorted((a, b) => a - b)
              .map((one) => (
                <option key={one} value={one}>
                  {one} servers
                </option>
              ))}
          </select>
        )}
        {Object.keys(endings).length > 0 && (
          <select
            aria-label="Ending"
            value={scene.variant}
            onChange={(event) => go({ variant: event.currentTarget.value })}
          >
            <option value="">
              {playback.run.about === '' ? 'as it is told' : 'the server with the bug'}
            </option>
            {Object.entries(endings).map(([name, meaning]) => (
              <option key={name} value={name}>
                {meaning}
              </option>
            ))}
          </select>
        )}
        {/* The texts of a lesson belong to one seed. */}
        {!isLesson && (
          <button
            type="button"
            class="quiet"
            title={`Seed ${scene.seed} decides how long each message takes, and everything else that is left to chance. Click to play the scene with another seed.`}
            onClick={() =>
              go({ seed: scene.seed + 1n, servers: scene.servers, variant: scene.variant })
            }
          >
            seed {String(scene.seed)} ↻
          </button>
        )}
      </div>
      {isDoor ? <Door go={go} /> : <FirstSteps play={scene.play} go={go} />}
      {!isDoor && (
        <p class={isLesson ? 'about rule' : 'about'}>
          {isLesson && <b>The rule: </b>}
          {playback.run.about || aboutOf(scene)}{' '}
          {isEmbedded && (
            <a class="whole" href={`?${addressOf(scene)}`} target="_top">
              Open it in the lab
            </a>
          )}
        </p>
      )}
      {SWAPPED.length > 0 && <Swapped scene={scene} playback={playback} open={open} />}
    </header>
  )
}

/** 3 for `s3`. */
function numberIn(host: string): number {
  return Number(host.slice(1))
}

/** So many storms are looked through at a time. */
const SEEDS = 40

/**
 * Says which servers run the reader's code, lets the reader choose others, and looks for a storm
 * that the code does not survive.
 */
function Swapped({ scene, playback, open }: HeaderProps) {
  const [found, setFound] = useState('')
  const findSeed = async () => {
    setFound('Looking …')
    const first = scene.play === 'storm' ? scene.seed + 1n : OPENING.seed
    const storm = { ...OPENING, yours: scene.yours, play: 'storm', seed: first }
    const seed = await ask<'findSeed'>({
      kind: 'findSeed',
      address: addressOf(storm),
      seeds: SEEDS,
    }).catch((error: Error) => error.message)
    if (typeof seed === 'bigint') return open({ ...storm, seed })
    setFound(seed ?? `All promises are kept in ${SEEDS} storms, from seed ${first} on.`)
  }
  const { servers } = playback
  const yours = servers.filter(
    (host) => scene.yours.length === 0 || scene.yours.includes(numberIn(host)),
  )
  const choose = (host: string) => {
    const next = servers.filter((one) => yours.includes(one) !== (one === host))
    void open({ ...scene, yours: next.length === servers.length ? [] : next.map(numberIn) })
  }
  return (
    <p class="about swapped">
      {yours.length === servers.length
        ? 'All servers run'
        : yours.length === 0
          ? 'No server here runs'
          : `Only ${listed(yours)} ${yours.length === 1 ? 'runs' : 'run'}`}{' '}
      your {SWAPPED.join(', ')}.{' '}
      {playback.run.live && (
        <span role="group" aria-label="Servers that run your code">
          {servers.map((host) => (
            <button
              type="button"
              key={host}
              aria-pressed={yours.includes(host)}
              disabled={yours.join() === host}
              onClick={() => choose(host)}
            >
              {host}
            </button>
          ))}
        </span>
      )}{' '}
      <button type="button" onClick={() => void findSeed()}>
        Find a run that breaks a promise
      </button>{' '}
      <span role="status">{found}</span>
    </p>
  )
}

/**
 * What a reader learns who has got nothing but the address: what this is, and the rule that
 * everything else follows from.
 */
function Door({ go }: Pick<StepsProps, 'go'>) {
  return (
    <section class="door">
      <div>
        <h1>ZooKeeper, running in this page</h1>
        <p>
          ZooKeeper keeps small but important data on several servers. One of them, the leader,
          sends each write to the others. The write is <b>committed</b> when a majority has it on
          disk.
        </p>
        <p>
          <b>A committed write cannot vanish:</b> any two majorities share a server. So at least one
          of the servers that elect the next leader has the write, and the log that reaches furthest
          wins.
        </p>
        <p>
          <b>An uncommitted write may vanish:</b> the next leader may never have heard of it.
        </p>
      </div>
      <FirstSteps play={SANDBOX.play} go={go} />
    </section>
  )
}

interface StepsProps {
  readonly play: string
  readonly go: (change: Partial<Scene>) => void
}

/**
 * Three short scenes that explain the one idea that everything else needs. Each scene offers them:
 * a link may lead a newcomer to any of them.
 */
function FirstSteps({ play, go }: StepsProps) {
  return (
    <nav class="steps" aria-label="First steps">
      <span>
        {play === SANDBOX.play
          ? 'See it happen in three short scenes:'
          : 'New to ZooKeeper? Begin here:'}
      </span>
      {FIRST_STEPS.map((step, i) => (
        <button
          type="button"
          key={step.play}
          aria-current={step.play === play ? 'step' : undefined}
          onClick={() => go({ play: step.play, seed: OPENING.seed })}
        >
          <b>{i + 1}</b> <span>{step.title}</span>
        </button>
      ))}
    </nav>
  )
}

/** Leads on, when one of the first steps is done. */
export function NextStep({ scene, open }: Pick<HeaderProps, 'scene' | 'open'>) {
  const place = FIRST_STEPS.findIndex((step) => step.play === scene.play)
  const next =
    place < 0 ? undefined : (FIRST_STEPS[place + 1] ?? { ...SANDBOX, title: 'Break it yourself' })
  if (next === undefined) return null
  return (
    <button
      type="button"
      class="next"
      onClick={() => void open({ ...OPENING, yours: scene.yours, play: next.play })}
    >
      Next: {next.title}&nbsp;→
    </button>
  )
}

/** What to do on a stage of one's own, as long as nothing was done. */
export function FirstDeed() {
  return (
    <p class="first-deed">
      A theatre sells a seat every half second, and the servers agree on each sale.{' '}
      <b>Try this first:</b> click the server that leads, and then “Kill”. Which server takes over?
      Can the theatre go on selling?
    </p>
  )
}

function SceneChoice({
  play,
  go,
}: {
  readonly play: string
  readonly go: (change: Partial<Scene>) => void
}) {
  return (
    <select
      aria-label="Scene"
      value={play}
      onChange={({ currentTarget: { value } }) =>
        go({ play: value, seed: OPENING.seed, variant: usualVariant(value) })
      }
    >
      {[SANDBOX, STORM].map(optionOf)}
      <optgroup label="First steps">{FIRST_STEPS.map(optionOf)}</optgroup>
      <optgroup label="Chapters">
        {CHAPTERS.map((entry) => optionOf({ ...entry, title: `${entry.play} · ${entry.title}` }))}
      </optgroup>
      <optgroup label="Museum: servers with one rule broken">
        {MUSEUM_NAMES.map((name) => optionOf({ play: name, title: name.replaceAll('-', ' ') }))}
      </optgroup>
    </select>
  )
}

function optionOf({ play, title }: Pick<Entry, 'play' | 'title'>) {
  return (
    <option key={play} value={play}>
      {title}
    </option>
  )
}

function aboutOf({ play }: Scene): string {
  return (
    [SANDBOX, STORM, ...FIRST_STEPS, ...CHAPTERS].find((entry) => entry.play === play)?.about ?? ''
  )
}

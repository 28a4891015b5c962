/**
 * After `npm run learn -- swap`: which servers run the reader's code, and a search for its bugs.
 */
import { SWAPPED } from 'virtual:source-links'
import { useState } from 'preact/hooks'
import { listOf } from '../../src/kernel/index.ts'
import { addressOf, OPENING, type Scene } from '../world/scene.ts'
import type { Playback } from './playback.ts'
import { ask } from './worker-client.ts'

export interface SwappedProps {
  readonly scene: Scene
  readonly playback: Playback
  readonly open: (scene: Scene) => Promise<void>
}

/** The number of storms that one search tries. */
const SEEDS = 40

export function Swapped({ scene, playback, open }: SwappedProps) {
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
    setFound(seed ?? `All invariants hold in ${SEEDS} storms, from seed ${first} on.`)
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
    <p class="swapped">
      {whoRuns(yours, servers)} your {SWAPPED.join(', ')}.{' '}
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
        Find a run that violates an invariant
      </button>{' '}
      <span role="status">{found}</span>
    </p>
  )
}

function whoRuns(yours: readonly string[], servers: readonly string[]): string {
  if (yours.length === servers.length) return 'All servers run'
  if (yours.length === 0) return 'No server here runs'
  return `Only ${listOf(yours)} ${yours.length === 1 ? 'runs' : 'run'}`
}

/** 3 for `s3`. */
function numberIn(host: string): number {
  return Number(host.slice(1))
}

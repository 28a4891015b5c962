/** The URL and the terminal command that reproduce a run. */
import { COMMAND, SWAPPED } from 'virtual:source-links'
import { useEffect, useState } from 'preact/hooks'
import { addressOf, type Scene } from '../world/scene.ts'
import { ask } from './worker-client.ts'

export function Share({
  scene,
  at,
  until,
  isEdited,
}: {
  readonly scene: Scene
  readonly at: number
  readonly until: number
  readonly isEdited: boolean
}) {
  const [fingerprint, setFingerprint] = useState<string | null>(null)
  const [isCopied, setCopied] = useState(false)
  const address = addressOf(scene)
  useEffect(() => setFingerprint(null), [address, until])

  const branch = async () => {
    setFingerprint(null)
    setFingerprint(await ask<'fingerprint'>({ kind: 'fingerprint', address, until }))
  }
  const copy = async () => {
    const here = `${location.origin}${location.pathname}?${address}&at=${Number(at.toFixed(6))}`
    history.replaceState(null, '', here)
    await navigator.clipboard?.writeText(here).catch(() => undefined)
    setCopied(true)
  }

  return (
    <details class="share">
      <summary>Share this run</summary>
      {isEdited && <p>The address and the command do not contain your changes to the code.</p>}
      <p>
        <button type="button" onClick={() => void copy()}>
          {isCopied ? 'The address is copied' : 'Copy the address of this moment'}
        </button>
      </p>
      <p>The same run in a terminal:</p>
      <pre>{commandOf(scene, until)}</pre>
      <p>
        <button type="button" onClick={() => void branch()}>
          Play it again, and take its fingerprint
        </button>
      </p>
      {fingerprint !== null && <code class="fingerprint">{fingerprint}</code>}
    </details>
  )
}

/** A chapter's unchanged run is reproduced by `npm run chapter`. */
function commandOf(scene: Scene, until: number): string {
  const { play, seed, servers, variant, actions } = scene
  if (!/^\d\d$/.test(play) || actions.length > 0 || SWAPPED.length > 0)
    return `${COMMAND} run '${addressOf(scene)}' --until ${Math.round(until)}`
  const isNumber = /^\d+$/.test(variant)
  const options = [
    isNumber ? ` ${variant}` : variant && ` --${variant}`,
    ` --seed ${seed}`,
    servers > 0 && ` --servers ${servers}`,
  ]
  return `npm run chapter ${Number(play)} --${options.filter(Boolean).join('')}`
}

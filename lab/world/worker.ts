/** The world lives here, away from the page: it plays a scene whenever it is asked to, and nothing is left of it afterwards. */
import { sha256Hex } from './fingerprint.ts'
import { type Inspection, inspect } from './inspect.ts'
import { type RunData, record } from './record.ts'
import { type Scene, sceneAt } from './scene.ts'

/** What the page asks for. Scenes come as addresses. */
export type Question =
  | { readonly kind: 'reel'; readonly address: string; readonly until: number }
  | { readonly kind: 'fingerprint'; readonly address: string; readonly until: number }
  /** The first seed from this one on whose run breaks a promise, among so many. */
  | { readonly kind: 'hunt'; readonly address: string; readonly seeds: number }
  | {
      readonly kind: 'inspect'
      readonly address: string
      readonly until: number
      readonly at: number
      readonly host: string
    }

export interface Answers {
  readonly reel: RunData
  readonly fingerprint: string
  readonly hunt: bigint | null
  readonly inspect: Inspection
}

export type Reply = { readonly id: number } & (
  | { readonly answer: Answers[keyof Answers] }
  | { readonly error: string }
)

// One after the other: chapters share one camera.
let last: Promise<void> = Promise.resolve()

addEventListener('message', ({ data }: MessageEvent<{ id: number; question: Question }>) => {
  last = last.then(async () => {
    const { id, question } = data
    try {
      postMessage({ id, answer: await answerTo(question) } satisfies Reply)
    } catch (error) {
      postMessage({
        id,
        error: error instanceof Error ? error.message : String(error),
      } satisfies Reply)
    }
  })
})

async function answerTo(question: Question): Promise<Answers[keyof Answers]> {
  const scene = sceneAt(question.address)
  if (question.kind === 'inspect') return inspect(scene, question.at, question.host)
  if (question.kind === 'hunt') return hunt(scene, question.seeds)
  const { reel, recorder } = await record(scene, question.until)
  return question.kind === 'reel' ? reel : sha256Hex(`${recorder.lines.join('\n')}\n`)
}

async function hunt(scene: Scene, seeds: number): Promise<bigint | null> {
  for (let seed = scene.seed; seed < scene.seed + BigInt(seeds); seed++) {
    const { reel } = await record({ ...scene, seed }, 0)
    if (reel.broken.length > 0) return seed
  }
  return null
}

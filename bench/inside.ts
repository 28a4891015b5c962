/** Parts of the server, each measured alone in this process: no sockets, no disk. */
import { setImmediate as turn } from 'node:timers/promises'
import { decode, encode } from '../src/jute/index.ts'
import { createPeer } from '../src/peer/index.ts'
import { ensembleOptions, runEnsemble } from '../src/simulator/index.ts'
import { DataTree } from '../src/tree/index.ts'
import { Watches } from '../src/watches/index.ts'
import { CreateRequest, OPEN_ACL_UNSAFE } from '../src/wire/index.ts'
import type { Round, Row } from './figures.ts'
import { usageOf } from './measure.ts'

/** Does a few milliseconds of work, and returns the number of operations. */
type Piece = () => number

const STEPS = 5000
const data = new Uint8Array(100)

const PIECES: Readonly<Record<string, Piece>> = {
  'codec: a request written and read': () => {
    for (let i = 0; i < STEPS; i++) {
      const { path } = decode(
        CreateRequest,
        encode(CreateRequest, { path: `/parent/${i}`, data, acl: OPEN_ACL_UNSAFE, flags: 0 }),
      )
      if (path.length < 9) throw new Error(`the codec has read ${path}`)
    }
    return STEPS
  },
  'tree: a znode created, changed and deleted': () => {
    const tree = new DataTree()
    for (let i = 0; i < STEPS; i++) tree.createNode(`/${i}`, data, OPEN_ACL_UNSAFE, 0n, -1, 1n, 0n)
    for (let i = 0; i < STEPS; i++) tree.setData(`/${i}`, data, 1, 2n, 0n)
    for (let i = 0; i < STEPS; i++) tree.deleteNode(`/${i}`, 3n)
    return STEPS
  },
  'watches: a watch set and fired': () => {
    const watches = new Watches()
    for (let i = 0; i < STEPS; i++) watches.addData(`/${i}`, i % 100)
    let fired = 0
    for (let i = 0; i < STEPS; i++)
      fired += watches.fire({ type: 'NodeDataChanged', path: `/${i}` }).length
    return fired
  },
  'simulator: a step of a machine': () =>
    runEnsemble(ensembleOptions(1n, { duration: 5000 }), createPeer, { faults: [] }).steps,
}

/**
 * Measures each part in turn, again and again.
 * @param time how long each part has in each round, in ms
 */
export async function measureInside(
  rounds: number,
  time: number,
  report: (what: string) => void,
): Promise<Row[]> {
  const found = Object.entries(PIECES).map(([name, piece]) => ({
    name,
    piece,
    rounds: [] as Round[],
  }))
  // The first round only warms up V8's compiler.
  for (let round = 0; round <= rounds; round++) {
    for (const { name, piece, rounds: results } of found) {
      report(`round ${round} of ${rounds}, ${name} …`)
      const result = measure(piece, time)
      if (round > 0) results.push(result)
      await turn()
    }
  }
  return found.map(({ name, rounds }) => ({ name, rounds }))
}

function measure(piece: Piece, time: number): Round {
  const usage = usageOf([])
  const begun = performance.now()
  let steps = 0
  while (performance.now() - begun < time) steps += piece()
  const { elapsed, others } = usage()
  return { figures: [{ rate: (steps / elapsed) * 1000 }], load: 0, others }
}

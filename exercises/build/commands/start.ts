/** `build start`: the student's servers as real processes, in the terminal of `npm start`. */
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type EnsembleOptions, LocalCluster } from '../../../src/cli/ensemble.ts'
import { defaultServerCount } from '../grader/check.ts'

export interface ClusterOptions extends Pick<EnsembleOptions, 'folder' | 'port' | 'fresh'> {
  readonly stage: number
  /** The folder of the program. */
  readonly program: string
  /** Stage 8: the servers that run the program; all, unless given. */
  readonly own?: readonly number[] | undefined
  /** Stage 8: the other servers are Apache ZooKeeper, and not this project's. */
  readonly java?: boolean | undefined
}

/** Writes the servers' folders, and starts nothing yet. */
export function prepareCluster(options: ClusterOptions): Promise<LocalCluster> {
  const { stage, program, own, java: isJava, ...rest } = options
  const participants = defaultServerCount(stage)
  const entry = fileURLToPath(new URL('../runtime/process.ts', import.meta.url))
  const nodeArguments = ['--import', 'tsx', entry, resolve(program), String(stage)]
  const ids = Array.from({ length: participants }, (_, i) => i + 1)
  const programs = new Map((own ?? ids).map((id) => [id, nodeArguments]))
  const java = new Set(ids.filter((id) => isJava && !programs.has(id)))
  return LocalCluster.prepare({ ...rest, participants, observers: 0, programs, java })
}

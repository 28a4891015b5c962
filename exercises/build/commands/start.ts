/** `build start`: the student's servers as real processes, in the terminal of `npm start`. */
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type EnsembleOptions, LocalCluster } from '../../../src/cli/ensemble.ts'
import { defaultServerCount } from '../grader/check.ts'

export interface ClusterOptions extends Pick<EnsembleOptions, 'folder' | 'port' | 'fresh'> {
  readonly stage: number
  /** The folder of the program. */
  readonly program: string
}

/** Writes the servers' folders, and starts nothing yet. */
export function prepareCluster(options: ClusterOptions): Promise<LocalCluster> {
  const { stage, program, ...rest } = options
  const participants = defaultServerCount(stage)
  const entry = fileURLToPath(new URL('../runtime/process.ts', import.meta.url))
  const nodeArguments = ['--import', 'tsx', entry, resolve(program), String(stage)]
  const ids = Array.from({ length: participants }, (_, i) => i + 1)
  const programs = new Map(ids.map((id) => [id, nodeArguments]))
  return LocalCluster.prepare({ ...rest, participants, observers: 0, programs })
}

/** Programs of different stages share no data, because their logs follow different rules. */
export function dataFolder(data: string, stage: number, isReference: boolean): string {
  return join(data, `build-${stage}${isReference ? '-reference' : ''}`)
}

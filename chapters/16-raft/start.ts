/** Runs the small ZooKeeper on Raft as three real processes, in the terminal of `npm start`. */
import { join } from 'node:path'
import { Command } from 'commander'
import { prepareCluster } from '../../exercises/build/commands/start.ts'
import { runInteractively } from '../../src/cli/interactive.ts'
import { FolderInUse } from '../../src/node/index.ts'

const command = new Command('npx tsx chapters/16-raft/start.ts')
  .description('runs three servers on Raft, on the first free ports from 2181')
  .option('--fresh', 'forget the data of earlier runs, which is in data/raft', false)
  .parse()
const { fresh } = command.opts<{ fresh: boolean }>()
const program = join(import.meta.dirname, 'server')
const folder = join('data', 'raft')

try {
  const cluster = await prepareCluster({ stage: 7, program, folder, port: 2181, fresh })
  await runInteractively(cluster, { notes: ['every server runs Raft'], hasPage: false })
} catch (error) {
  if (error instanceof FolderInUse) command.error(`error: ${error.message}`)
  throw error
}

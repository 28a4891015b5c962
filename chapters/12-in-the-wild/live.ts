/**
 * The failover of HDFS with processes on real servers: SIGSTOP for the pause, SIGKILL for the
 * fence.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { fileURLToPath } from 'node:url'
import { CAN_PAUSE } from '../../src/cli/processes.ts'
import { createClient } from '../../src/index.ts'
import { startEnsemble } from '../../src/testing.ts'

const SCRIPT = fileURLToPath(new URL('name-node.ts', import.meta.url))
const POLL_INTERVAL = 50
const WAIT_TIMEOUT = 30_000
/** How long the paused NameNode may write after it resumes, in ms. */
const AFTERWARDS = 1000

/** Plays it twice, with and without the fence. */
export async function playLive(): Promise<void> {
  if (!CAN_PAUSE)
    return console.log('Windows cannot pause a process: run this chapter without --live instead.')
  await using ensemble = await startEnsemble({ servers: 3 })
  for (const fences of [true, false]) {
    console.log(
      `── ${fences ? 'WITH FENCING' : 'WITHOUT FENCING'} ${'─'.repeat(fences ? 64 : 61)}\n`,
    )
    const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'name-nodes-'))
    const root = fences ? '/with' : '/without'
    await using zk = createClient({ servers: ensemble.connectString })
    await zk.create(root)
    await failover(`${ensemble.connectString}${root}`, folder, fences).finally(() =>
      fs.rmSync(folder, { recursive: true, force: true }),
    )
  }
}

async function failover(servers: string, folder: string, fences: boolean): Promise<void> {
  const edits = () =>
    fs.existsSync(path.join(folder, 'edits'))
      ? fs.readFileSync(path.join(folder, 'edits'), 'utf8').trimEnd().split('\n')
      : []
  const start = (name: string) => {
    const args = ['--import', 'tsx', SCRIPT, servers, folder, name, fences ? 'yes' : 'no']
    return spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'inherit'] })
  }

  const processes: ChildProcess[] = []
  try {
    const nn1 = start('nn1')
    processes.push(nn1)
    await until(() => edits().includes('nn1 edit'))

    console.log('nn1 is active and writing. The demo freezes nn1 (SIGSTOP) and starts nn2.')
    nn1.kill('SIGSTOP')
    processes.push(start('nn2'))
    await until(() => edits().includes('nn2 is active'))
    if (edits().includes('nn2 kills nn1'))
      console.log('nn2 has the lock, finds nn1 in the breadcrumb, and kills nn1 (SIGKILL).')

    console.log('nn2 is active. The demo tries to wake nn1 up (SIGCONT).')
    nn1.kill('SIGCONT')
    await new Promise((resolve) => setTimeout(resolve, AFTERWARDS))
  } finally {
    await Promise.all(processes.map(end))
  }

  const lines = edits()
  const late = lines.slice(lines.indexOf('nn2 is active')).includes('nn1 edit')
  console.log(`Writes by nn1 after nn2 became active: ${late ? 'SOME' : 'none'}.\n`)
}

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const ended = once(child, 'exit')
  child.kill('SIGKILL')
  await ended
}

async function until(condition: () => boolean): Promise<void> {
  const timeout = AbortSignal.timeout(WAIT_TIMEOUT)
  for (; !condition(); timeout.throwIfAborted())
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL))
}

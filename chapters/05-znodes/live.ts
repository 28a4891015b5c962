/** Chapter 05 at the shell: every kind of znode, and the fields of a Stat. */
import { startEnsemble } from '../../src/testing.ts'
import { ShellWindow } from '../support/shells.ts'

/** The commands to type, grouped by heading. */
const LESSONS = {
  'A ZNODE HAS DATA, A VERSION AND CHILDREN': [
    'create /free 40',
    'get -s /free',
    'set -v 0 /free 39',
    'set -v 0 /free 38',
    'create /free/balcony 12',
    'ls /free',
    'delete /free',
  ],
  'FOUR KINDS OF ZNODES': [
    'create -e /hold-7 Ben',
    'create /queue',
    'create -s /queue/n- Cleo',
    'create -s /queue/n- Dan',
    'ls /queue',
    'create -c /waiting-room',
    'create -t 60000 /offer',
  ],
} as const

export async function playLive(): Promise<void> {
  await using ensemble = await startEnsemble({ servers: 1 })
  const shell = new ShellWindow('zk', ensemble.connectString)
  try {
    await shell.connected()
    for (const [title, lines] of Object.entries(LESSONS)) {
      console.log(`\n── ${title} ${'─'.repeat(76 - title.length)}\n`)
      for (const line of lines) await shell.type(line)
    }
  } finally {
    await shell.close()
  }
}

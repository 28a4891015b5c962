/** Chapter 00 at the shell: three real servers, two shells, and a leader that is killed. */
import { startEnsemble } from '../../src/testing.ts'
import { ShellWindow } from '../support/shells.ts'

export async function playLive(): Promise<void> {
  await using ensemble = await startEnsemble({ servers: 3 })
  const leader = await ensemble.leader()
  const [one, two] = ensemble.servers
    .filter((server) => server !== leader)
    .map(({ address }, i) => new ShellWindow(i === 0 ? 'one' : 'two', address))
  if (one === undefined || two === undefined)
    throw new Error('there are three servers, and one of them leads')

  try {
    await Promise.all([one.connected(), two.connected()])

    heading('A ZNODE')
    await one.type('create /seat-1 Ada')
    await one.type('get /seat-1')
    await two.type('get /seat-1')
    await two.type('create /seat-1 Ben')

    heading('AN EPHEMERAL ZNODE AND A WATCH')
    await one.type('create -e /box-office open')
    await two.type('get -w /box-office')
    await one.type('quit')
    await two.prints('NodeDeleted')
    await two.type('ls /')

    heading('THE LEADER IS KILLED')
    await leader.kill()
    await ensemble.leader()
    await two.connected()
    await two.type('create /seat-2 Ben')
    await two.type('ls /')
  } finally {
    await Promise.all([one.close(), two.close()])
  }
}

function heading(text: string): void {
  console.log(`\n── ${text} ${'─'.repeat(76 - text.length)}\n`)
}

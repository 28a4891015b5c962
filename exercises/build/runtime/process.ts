/** One server as a real process. Its arguments: the program's folder, the stage and a zoo.cfg. */
import { randomInt } from 'node:crypto'
import type { ServerMachine } from '../../../src/node/index.ts'
import { lineLog, loadConfiguration, NodeDisk, NodeHost } from '../../../src/node/index.ts'
import { loadProgram } from './load.ts'
import { KitMachine } from './machine.ts'

const [folder = '', stage, file = ''] = process.argv.slice(2)
const { peer, dataDir } = loadConfiguration(file)
const log = lineLog(String(peer.myid), (line) => process.stdout.write(line))
const seed = BigInt(randomInt(2 ** 47))
const machine = new KitMachine({ ...peer, seed }, await loadProgram(folder), {
  stage: Number(stage),
})
machine.observer = (fact) => {
  if (fact.kind === 'serving') log('info', `serves as ${fact.role}`)
}
const host = new NodeHost(machine as ServerMachine, {
  disk: new NodeDisk({ log: dataDir, snap: dataDir }),
  log,
  adminCommand: () => ({ text: '' }),
  clientPortListenBacklog: -1,
  onExit(code, message) {
    log(code === 0 ? 'info' : 'error', message)
    process.exit(code)
  },
})
host.start()
// The parent closes the channel to stop this server, and the channel also closes if it dies.
process.once('disconnect', () => host.stop())
if (process.send !== undefined && !process.connected) host.stop()

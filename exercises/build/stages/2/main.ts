/** One server that answers a write only when the transaction is on its disk. */
import type { Kit, Program } from '../../kit.ts'
import { Tree } from '../1/tree.ts'
import { Service } from './service.ts'

export function start(kit: Kit): Program {
  // Requests are checked against the tree as it will be when all transactions are on the disk.
  // Otherwise two creates of one path that are in flight together would both succeed.
  const future = new Tree(kit.disk.log)
  const service = new Service(new Tree(kit.disk.log), {
    submit(session, request) {
      const header = { zxid: future.zxid + 1n, time: kit.timeOfDay, session, xid: request.xid }
      const txn = { ...future.prepare(request), ...header }
      future.apply(txn)
      kit.disk.append(txn)
      kit.disk.sync(() => service.apply(txn))
    },
  })
  return {
    onRequest: (client, request) => service.onRequest(client, request),
    onClientClosed: (client) => service.onClientClosed(client),
  }
}

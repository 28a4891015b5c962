/** One server with sessions and watches. */
import type { Kit, Program } from '../../kit.ts'
import { Preparer } from '../../reference/preparer.ts'
import { Service } from '../../reference/service.ts'
import { Tree } from '../../reference/tree.ts'

export function start(kit: Kit): Program {
  const preparer = new Preparer(kit, new Tree(kit.disk.log), (txn) => {
    kit.disk.append(txn)
    kit.disk.sync(() => service.apply(txn))
  })
  const service: Service = new Service(new Tree(kit.disk.log), {
    submit: (session, request) => preparer.submit(kit.id, session, request),
    touch: (session) => preparer.touch(session),
  })
  return {
    onRequest: (client, request) => service.onRequest(client, request),
    onClientClosed: (client) => service.onClientClosed(client),
    onTick: () => preparer.expireSessions(),
  }
}

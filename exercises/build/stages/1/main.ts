/** One server that keeps its tree in memory, and answers each request at once. */
import { isWrite, type Kit, type Program, type Request, type Result } from '../../kit.ts'
import { Tree } from './tree.ts'

export function start(kit: Kit): Program {
  const tree = new Tree([])

  function execute(session: bigint, request: Request): Result {
    if (request.op === 'invalid') return { error: request.error }
    if (request.op === 'ping' || request.op === 'setWatches') return {}
    if (!isWrite(request)) return tree.read(request.path)
    const change = tree.prepare(request)
    tree.apply({ ...change, zxid: tree.zxid + 1n, time: kit.timeOfDay, session, xid: request.xid })
    if (change.kind === 'error') return { error: change.error }
    return change.kind === 'create' || change.kind === 'setData' ? tree.read(change.path) : {}
  }

  return {
    onRequest(client, request) {
      const result = execute(client.session, request)
      client.reply(request, tree.zxid, result)
    },
  }
}

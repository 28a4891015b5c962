/** Your ZooKeeper server. Add as many files beside this one as you like. */
import type { Kit, Program } from '../kit.ts'

export function start(kit: Kit): Program {
  kit.log('is ready')
  return {
    onRequest(client, request) {
      if (request.op === 'createSession' || request.op === 'ping') client.reply(request, 0n)
      else client.reply(request, 0n, { error: 'UNIMPLEMENTED' })
    },
  }
}

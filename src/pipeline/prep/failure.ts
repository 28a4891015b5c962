import { KeeperErrorCode, type KeeperErrorName } from '../../wire/index.ts'

/** Thrown while a request is prepared. The prep processor turns it into an error transaction. */
export class Refusal extends Error {
  readonly code: number
  constructor(name: KeeperErrorName) {
    super(name)
    this.code = KeeperErrorCode[name]
  }
}

const prepared = new Map<KeeperErrorName, Refusal>()

/** Refuses the request. The errors are cached, because a stack trace costs more than a write. */
export function refuse(name: KeeperErrorName): never {
  let refusal = prepared.get(name)
  if (refusal === undefined) {
    refusal = new Refusal(name)
    prepared.set(name, refusal)
  }
  throw refusal
}

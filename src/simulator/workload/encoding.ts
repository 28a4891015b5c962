/** Translates between the specification's requests and replies and the records on the wire. */
import {
  type ClientRequest as MachineRequest,
  type MultiOp,
  type OperationName,
  operations,
} from '../../client/index.ts'
import type { JuteReader } from '../../jute/index.ts'
import {
  CheckVersionRequest,
  CreateMode,
  MultiHeader,
  OPEN_ACL_UNSAFE,
  OpCode,
} from '../../wire/index.ts'
import type { Answer, Create, MultiPart, SpecifiedRequest } from '../specification/requests.ts'

const NAMES = new Map<number, OperationName>(
  Object.entries(operations).map(([name, { type }]) => [type, name as OperationName]),
)

/** The request as the client's machine takes it. Most have the fields of their records already. */
export function forMachine(request: SpecifiedRequest): MachineRequest {
  switch (request.kind) {
    case 'create':
      return createOf(request)
    case 'multi':
      return { op: 'multi', record: request.parts.map(multiOpOf) }
    case 'exists':
    case 'getData':
    case 'getChildren2':
      return { op: request.kind, record: { path: request.path, watch: request.watch === true } }
    default: {
      const { kind, ...record } = request
      return { op: kind, record } as MachineRequest
    }
  }
}

function createOf({ path, data, mode, ttl, acl = OPEN_ACL_UNSAFE }: Create): MachineRequest {
  const record = { path, data, acl, flags: mode }
  if (ttl !== undefined) return { op: 'createTTL', record: { ...record, ttl } }
  return { op: mode === CreateMode.CONTAINER ? 'createContainer' : 'create2', record }
}

function multiOpOf(part: MultiPart): MultiOp {
  if (part.kind === 'check') return { type: OpCode.check, record: part }
  const { op, record } = forMachine(part)
  return { type: OpCode[op], record } as MultiOp
}

/** Reads the body of a request with this opcode. Returns null if the specification lacks it. */
export function readRequest(type: number, reader: JuteReader): SpecifiedRequest | null {
  const kind = NAMES.get(type)
  switch (kind) {
    case 'create2':
    case 'createContainer':
    case 'createTTL': {
      const { flags, data, ...rest } = operations[kind].request.read(reader)
      return { kind: 'create', mode: flags, data: data!, ...rest }
    }
    case 'multi':
      return { kind, parts: readParts(reader) }
    case 'setWatches': {
      const lists = operations[kind].request.read(reader)
      return {
        kind: 'setWatches2',
        persistentWatches: [],
        persistentRecursiveWatches: [],
        ...lists,
      }
    }
    case 'delete':
    case 'setData':
    case 'setACL':
    case 'exists':
    case 'getData':
    case 'getChildren2':
    case 'getACL':
    case 'sync':
    case 'addWatch':
    case 'setWatches2':
    case 'closeSession':
      return { kind, ...operations[kind].request.read(reader) } as SpecifiedRequest
    default:
      return null
  }
}

function readParts(reader: JuteReader): MultiPart[] {
  const parts: MultiPart[] = []
  for (;;) {
    const { type, done } = MultiHeader.read(reader)
    if (done) return parts
    if (type === OpCode.check) parts.push({ kind: 'check', ...CheckVersionRequest.read(reader) })
    else parts.push(readRequest(type, reader) as MultiPart)
  }
}

/** Reads the body of a successful reply. */
export function readAnswer(request: SpecifiedRequest, reader: JuteReader): Answer {
  if (request.kind === 'multi') {
    const results = operations.multi.response.read(reader)
    return { results: results.map(({ kind, ...result }) => ({ err: 0, ...(result as Answer) })) }
  }
  const name = request.kind === 'create' ? 'create2' : request.kind
  return operations[name].response.read(reader) as Answer
}

/** The ensemble that a page is about: what can be seen of it, and what can be done to it. */
import { createClient, isKeeperError, type ZooKeeper } from '../../index.ts'
import type { LocalCluster } from '../ensemble.ts'
import { askWord, valueOf } from '../four-letter-word.ts'

/** How long a server may take to answer, in ms. */
const PATIENCE = 1000

/** A server as it speaks of itself. */
export interface ServerState {
  readonly name: string
  readonly address: string
  /** Such as `leader`; without an answer what is known of its process. */
  readonly role: string
  readonly zxid: string | null
  readonly connections: number
  /** Since it began to serve. */
  readonly received: number
  readonly outstanding: number
  readonly znodes: number
  /** Whether its process is ours to end and to start. */
  readonly ours: boolean
}

export interface ZnodeState {
  readonly path: string
  readonly children: readonly string[]
  /** As text; what is not UTF-8 is told as its length. */
  readonly data: string
  readonly isText: boolean
  readonly version: number
  readonly isEphemeral: boolean
}

/** What the page asks for. It comes from outside, so nothing is sure about it. */
export interface PageRequest {
  readonly do?: unknown
  readonly server?: unknown
  readonly path?: unknown
  readonly data?: unknown
  readonly version?: unknown
}

export class LiveBackend {
  private readonly addresses: readonly string[]
  private readonly ensemble: LocalCluster | null
  private readonly zk: ZooKeeper

  /** @param servers where clients are served, as a connect string @param ensemble whose processes are ours; null: nobody's */
  constructor(servers: string, ensemble: LocalCluster | null = null) {
    this.addresses = servers.replace(/\/.*$/, '').split(',')
    this.ensemble = ensemble
    this.zk = createClient({ servers })
  }

  servers(): Promise<ServerState[]> {
    return Promise.all(this.addresses.map((address, i) => this.look(address, i)))
  }

  async znode(path: string): Promise<ZnodeState> {
    const [{ data, stat }, children] = await Promise.all([
      this.zk.getData(path),
      this.zk.getChildren(path),
    ])
    const text = textOf(data)
    return {
      path,
      children: [...children.children].toSorted((a, b) => (a < b ? -1 : 1)),
      data: text ?? `${data?.length} bytes that are not text`,
      isText: text !== null,
      version: stat.version,
      isEphemeral: stat.ephemeralOwner !== 0n,
    }
  }

  /** Does what is wanted. Returns what was done, in a sentence. */
  async fulfil(wish: PageRequest): Promise<string> {
    const { path, data = '', version } = wish
    if (wish.do === 'kill' || wish.do === 'restart') return this.order(wish.do, Number(wish.server))
    if (typeof path !== 'string' || typeof data !== 'string')
      throw new TypeError('The page has to send a path and data, both as text.')
    switch (wish.do) {
      case 'create':
        await this.zk.create(path, { data })
        return `${path} is created.`
      case 'set':
        return this.set(path, data, Number(version))
      case 'delete':
        await this.zk.delete(path)
        return `${path} is deleted.`
      default:
        throw new TypeError(`The page does not know how to do ‘${String(wish.do)}’.`)
    }
  }

  async close(): Promise<void> {
    await this.zk.close()
  }

  /** Only if no other client has changed it in the meantime. */
  private async set(path: string, data: string, version: number): Promise<string> {
    try {
      await this.zk.setData(path, data, { version })
      return `${path} is changed.`
    } catch (error) {
      if (!isKeeperError(error) || error.code !== 'BADVERSION') throw error
      throw new RangeError(`${path} has been changed since you looked: open it again.`)
    }
  }

  private order(what: 'kill' | 'restart', sid: number): string {
    const member = this.ensemble?.members.find((one) => one.sid === sid)
    if (this.ensemble === null || member === undefined)
      throw new RangeError(
        'This server was not started with this page, so the page cannot kill or start it.',
      )
    if (what === 'kill')
      return this.ensemble.kill(member)
        ? `Server ${sid} is killed.`
        : `Server ${sid} is not running.`
    void this.ensemble.restart(member)
    return `Server ${sid} is starting.`
  }

  private async look(address: string, index: number): Promise<ServerState> {
    const [, host = '', port] = /^\[?(.*?)\]?(?::(\d+))?$/.exec(address) ?? []
    const member = this.ensemble?.members[index]
    const answer = (await askWord(host, Number(port ?? 2181), 'srvr', PATIENCE)) ?? ''
    const number = (key: string) => Number(valueOf(answer, key) ?? 0)
    const silence =
      member !== undefined && member.condition !== 'running'
        ? member.condition
        : answer === ''
          ? 'no answer'
          : 'looking'
    return {
      name: `server ${member?.sid ?? index + 1}${member?.isJava ? ' (Java)' : ''}`,
      address,
      role: valueOf(answer, 'Mode') ?? silence,
      zxid: valueOf(answer, 'Zxid'),
      connections: number('Connections'),
      received: number('Received'),
      outstanding: number('Outstanding'),
      znodes: number('Node count'),
      ours: member !== undefined,
    }
  }
}

function textOf(data: Uint8Array | null): string | null {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(data ?? new Uint8Array(0))
  } catch {
    return null
  }
}

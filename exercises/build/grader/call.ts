/** The requests that a scene's clients send, and what the scene expects of the replies. */
import { ascending, fromUtf8, type Millis, utf8 } from '../../../src/kernel/index.ts'
import type { ClientRequest, Operation } from '../../../src/simulator/index.ts'
import { CreateMode, keeperErrorName, type Stat } from '../../../src/wire/index.ts'

/** What a client needs of its scene. */
export interface Script {
  until(what: string, condition: () => boolean, limit?: Millis): void
  expect(what: string, seen: unknown, expected: unknown): void
}

export type Reply = Pick<Operation, 'outcome' | 'error' | 'zxid' | 'place' | 'answer'>

export abstract class Sender {
  readonly name: string

  constructor(name: string) {
    this.name = name
  }

  /** Sends a request without waiting for the reply. */
  abstract send(request: ClientRequest): Call

  protected titleOf(request: ClientRequest): string {
    return `${this.name}'s ${request.kind}${'path' in request ? ` ${request.path}` : ''}`
  }

  create(path: string, data = '', mode: keyof typeof CreateMode = 'PERSISTENT'): Call {
    return this.send({ kind: 'create', path, data: utf8(data), mode: CreateMode[mode] })
  }

  setData(path: string, data: string, version = -1): Call {
    return this.send({ kind: 'setData', path, data: utf8(data), version })
  }

  delete(path: string, version = -1): Call {
    return this.send({ kind: 'delete', path, version })
  }

  getData(path: string, watch = false): Call {
    return this.send({ kind: 'getData', path, watch })
  }

  exists(path: string, watch = false): Call {
    return this.send({ kind: 'exists', path, watch })
  }

  getChildren(path: string, watch = false): Call {
    return this.send({ kind: 'getChildren2', path, watch })
  }

  /** Waits until its server has caught up. */
  sync(): void {
    this.send({ kind: 'sync', path: '/' }).ok()
  }

  close(): void {
    this.send({ kind: 'closeSession' }).ok()
  }
}

/** A request that was sent. The methods wait for its reply. */
export class Call {
  private readonly scene: Script
  private readonly title: string
  private readonly ended: () => Reply | undefined

  constructor(scene: Script, title: string, ended: () => Reply | undefined) {
    this.scene = scene
    this.title = title
    this.ended = ended
  }

  /** True once it has succeeded. Does not wait. */
  get hasSucceeded(): boolean {
    return this.ended()?.outcome === 'ok'
  }

  /** The zxid of its reply, once it has succeeded. Does not wait. */
  get acknowledgedZxid(): bigint | undefined {
    return this.hasSucceeded ? this.ended()?.zxid : undefined
  }

  /** True once the server has replied, even with an error. Does not wait. */
  get isAnswered(): boolean {
    return (this.ended()?.outcome ?? 'unknown') !== 'unknown'
  }

  /** `ok`, the name of an error, or `connection lost`. */
  outcome(): string {
    const { outcome, error } = this.wait()
    if (outcome === 'unknown') return 'connection lost'
    return outcome === 'ok' ? 'ok' : (keeperErrorName(error) ?? String(error))
  }

  gives(expected: string): this {
    this.scene.expect(`the reply to ${this.title}`, this.outcome(), expected)
    return this
  }

  ok(): this {
    return this.gives('ok')
  }

  get zxid(): bigint {
    return this.wait().zxid
  }

  /** The position of its reply among all replies and events. */
  get place(): number {
    return this.wait().place
  }

  get answer(): Reply['answer'] {
    return this.wait().answer
  }

  get stat(): Stat {
    return this.ok().wait().answer.stat as Stat
  }

  get path(): string {
    return this.ok().wait().answer.path ?? ''
  }

  hasStat(expected: Partial<Stat>): this {
    const { stat } = this
    for (const [field, value] of Object.entries(expected)) {
      this.scene.expect(`${field} after ${this.title}`, stat[field as keyof Stat], value)
    }
    return this
  }

  hasData(expected: string): this {
    const data = fromUtf8(this.ok().wait().answer.data ?? new Uint8Array())
    this.scene.expect(`the data of ${this.title}`, `"${data}"`, `"${expected}"`)
    return this
  }

  hasChildren(...expected: string[]): this {
    const names = (this.ok().wait().answer.children ?? []).toSorted(ascending)
    this.scene.expect(`the names in ${this.title}`, names, expected)
    return this
  }

  private wait(): Reply {
    this.scene.until(`the reply to ${this.title}`, () => this.ended() !== undefined)
    return this.ended() as Reply
  }
}

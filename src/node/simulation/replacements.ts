/** Replaces functions of Node for code that runs in a simulation. Other code gets the originals. */
import { syncBuiltinESMExports } from 'node:module'
import type { Context } from '../../simulator/index.ts'

/** Gets the caller's context, the arguments, the original call, and its `this`. */
export type Replacement = (
  context: Context,
  args: unknown[],
  original: () => unknown,
  self: unknown,
) => unknown

export class Replacements {
  /** Returns the caller's context, if it runs in a simulation. */
  readonly current: () => Context | undefined
  /** Runs code outside any simulation. */
  readonly outside: (code: () => unknown) => unknown
  private readonly undo: (() => void)[] = []

  constructor(current: Replacements['current'], outside: Replacements['outside']) {
    this.current = current
    this.outside = outside
  }

  /** Sets a property for all code. */
  readonly set = (owner: object, key: PropertyKey, value: unknown): void => {
    const before = Object.getOwnPropertyDescriptor(owner, key)
    Object.defineProperty(owner, key, { value, configurable: true, writable: true })
    this.undo.unshift(() => {
      if (Reflect.get(owner, key) !== value) return
      if (before === undefined) Reflect.deleteProperty(owner, key)
      else Object.defineProperty(owner, key, before)
    })
  }

  readonly replace = (owner: object, key: string, replacement: Replacement): void => {
    const apply = (real: () => unknown, self: unknown, args: unknown[]) => {
      const context = this.current()
      const original = () => Reflect.apply(real, self, args)
      return context === undefined ? original() : replacement(context, args, original, self)
    }
    this.set(owner, key, new Proxy(Reflect.get(owner, key), { apply }))
  }

  restore(): void {
    for (const undo of this.undo.splice(0)) undo()
    syncBuiltinESMExports()
  }
}

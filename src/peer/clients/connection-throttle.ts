import { type Millis, Prng } from '../../kernel/index.ts'
import type { ConnectionThrottleSettings } from './throttle-settings.ts'

/** What a connection asks for. */
export type ConnectKind = 'globalSession' | 'renewedSession' | 'localSession'

/**
 * How many clients may begin or resume a session in a time: when a thousand of them come back at once, those who are let in can be
 * served, and the others try again. Each costs a token, and tokens come back with time. Besides, a share of all may be refused by
 * chance, which rises as long as there are no tokens: so a herd is thinned out before it uses everything up. Source: `BlueThrottle`.
 */
export class ConnectionThrottle {
  private readonly settings: ConnectionThrottleSettings
  private readonly random: Prng
  private tokens: number
  private filledAt: Millis = 0
  private chance = 0
  private chanceSetAt: Millis = 0

  constructor(settings: ConnectionThrottleSettings, seed: bigint) {
    this.settings = settings
    this.random = new Prng(seed)
    this.tokens = settings.tokens
  }

  /** Whether a client may come in now. */
  admits(wish: ConnectKind, now: Millis): boolean {
    const { tokens, weights, freezeTime } = this.settings
    if (tokens === 0) return true
    this.fill(now)
    if (freezeTime !== -1 && this.isUnlucky(now)) return false
    const cost = weights?.[wish] ?? 1
    if (this.tokens < cost) return false
    this.tokens -= cost
    return true
  }

  private fill(now: Millis): void {
    const { tokens, fillTime, fillCount } = this.settings
    const passed = now - this.filledAt
    if (passed <= fillTime) return
    this.tokens = Math.min(tokens, this.tokens + Math.floor((passed * fillCount) / fillTime))
    this.filledAt = now
  }

  private isUnlucky(now: Millis): boolean {
    const { tokens, freezeTime, dropIncrease, dropDecrease, decreaseRatio } = this.settings
    if (now - this.chanceSetAt > freezeTime) {
      const inUse = tokens - this.tokens
      if (inUse === tokens) this.chance = Math.min(1, this.chance + dropIncrease)
      else if (inUse <= Math.round(tokens * decreaseRatio))
        this.chance = Math.max(0, this.chance - dropDecrease)
      this.chanceSetAt = now
    }
    return this.random.float() < this.chance
  }
}

import { type Millis, Prng } from '../../kernel/index.ts'
import type { ConnectionThrottleSettings } from './throttle-settings.ts'

/** What a connection asks for. */
export type ConnectKind = 'globalSession' | 'renewedSession' | 'localSession'

/**
 * A token bucket that limits the rate of new connections. When a thousand clients reconnect at
 * once, the admitted ones are served properly and the others retry. Optionally, connections are
 * also dropped at random, with a probability that rises while the bucket is empty. Source:
 * `BlueThrottle`.
 */
export class ConnectionThrottle {
  private readonly settings: ConnectionThrottleSettings
  private readonly random: Prng
  private tokens: number
  private filledAt: Millis = 0
  /** The probability with which a connection is dropped at random. */
  dropProbability = 0
  private adjustedAt: Millis = 0

  constructor(settings: ConnectionThrottleSettings, seed: bigint) {
    this.settings = settings
    this.random = new Prng(seed)
    this.tokens = settings.tokens
  }

  /** Takes the tokens for one connection. Returns false if the connection is refused. */
  admits(kind: ConnectKind, now: Millis): boolean {
    const { tokens, weights, freezeTime } = this.settings
    if (tokens === 0) return true
    this.fill(now)
    if (freezeTime !== -1 && this.dropsAtRandom(now)) return false
    const cost = weights?.[kind] ?? 1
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

  private dropsAtRandom(now: Millis): boolean {
    const { tokens, freezeTime, dropIncrease, dropDecrease, decreaseRatio } = this.settings
    if (now - this.adjustedAt > freezeTime) {
      const inUse = tokens - this.tokens
      if (inUse === tokens) this.dropProbability = Math.min(1, this.dropProbability + dropIncrease)
      else if (inUse <= Math.round(tokens * decreaseRatio))
        this.dropProbability = Math.max(0, this.dropProbability - dropDecrease)
      this.adjustedAt = now
    }
    return this.random.float() < this.dropProbability
  }
}

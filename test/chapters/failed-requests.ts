import { afterAll, beforeAll } from 'vitest'
import { isKeeperError } from '../../src/client/index.ts'

/** As in the terminal, a request that a story of the calling file has not awaited may fail. */
export function allowFailedRequests(): void {
  const onRejection = (error: unknown) => {
    if (!isKeeperError(error)) throw error
  }

  beforeAll(() => void process.on('unhandledRejection', onRejection))
  afterAll(() => void process.off('unhandledRejection', onRejection))
}

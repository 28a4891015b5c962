import { afterAll, beforeAll, describe } from 'vitest'
import { startEnsemble, type TestEnsemble } from '../../src/testing.ts'
import { recipesOnAnyServer } from './any-server.ts'

describe('recipes on our server', () => {
  let ensemble: TestEnsemble
  beforeAll(async () => {
    ensemble = await startEnsemble({ servers: 1 })
  })
  afterAll(() => ensemble?.close())
  recipesOnAnyServer(() => ensemble.connectString)
})

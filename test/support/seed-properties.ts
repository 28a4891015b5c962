/** Vitest runs this before each file of tests. Without it, fast-check would take a new seed from the clock for every property. */
import fc from 'fast-check'
import { propertySeed } from './property-seed.ts'

fc.configureGlobal({ seed: propertySeed(process.env['ZK_PROPERTY_SEED']) })

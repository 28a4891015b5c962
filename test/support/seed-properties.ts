/** Runs before each test file. Without it, fast-check would seed every property from the clock. */
import fc from 'fast-check'
import { propertySeed } from './property-seed.ts'

fc.configureGlobal({ seed: propertySeed(process.env['ZK_PROPERTY_SEED']) })

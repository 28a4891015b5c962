#!/usr/bin/env node
// Runs the TypeScript source as it stands, so a fresh clone needs no build.
import '../src/cli/node-version.js'
import { runProgram } from '../src/cli/one-file.js'

await runProgram(new URL('../src/cli/zk-log.ts', import.meta.url))

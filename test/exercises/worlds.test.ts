import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { allExercises, root } from '../../exercises/support/catalogue.ts'
import { createPeer } from '../../src/peer/index.ts'
import { parseScenario, playScenario } from '../../src/simulator/index.ts'

const files = (await allExercises()).flatMap(({ folder, worlds = [] }) =>
  worlds.flatMap((world) => (typeof world === 'string' ? [`${folder}/${world}`] : [])),
)

it.each(files)('correct servers keep all guarantees in %s', (file) => {
  const scenario = parseScenario(readFileSync(join(root, file), 'utf8'))
  const { broken, transcript } = playScenario(scenario, createPeer)
  expect(broken).toEqual([])
  expect(transcript.filter((line) => line.includes('not within'))).toEqual([])
})

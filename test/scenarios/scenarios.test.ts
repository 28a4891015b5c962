import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { createPeer } from '../../src/peer/index.ts'
import {
  MUSEUM,
  type Played,
  parseScenario,
  playScenario,
  ScenarioError,
  withBug,
} from '../../src/simulator/index.ts'

/** Set by `npm run regenerate`, which rewrites the golden transcripts. */
const UPDATE = process.env['UPDATE_GOLDEN'] === '1'

const folder = new URL('./', import.meta.url)
const names = readdirSync(folder).filter((name) => name.endsWith('.txt'))

/** The transcript without clock times, so that a changed timeout does not change the file. */
function goldenOf({ transcript }: Played): string {
  return `${transcript.join('\n').replaceAll(/\d+\.\d ms/g, '… ms')}\n`
}

describe('scenarios', () => {
  it.each(names)('%s', (name) => {
    const scenario = parseScenario(readFileSync(new URL(name, folder), 'utf8'))
    const played = playScenario(scenario, createPeer)
    expect(played.broken).toEqual([])
    let transcript = goldenOf(played)
    if (scenario.variant !== null) {
      const { name: variant, checkers } = scenario.variant
      const exhibit = MUSEUM.find((other) => other.name === variant)
      expect(exhibit, variant).toBeDefined()
      const broken = exhibit && playScenario(scenario, withBug(exhibit))
      expect(broken?.broken.filter((checker) => checkers.includes(checker))).not.toEqual([])
      if (broken !== undefined) transcript += `\nWith ${variant}:\n\n${goldenOf(broken)}`
    }
    const golden = new URL(`golden/${name}`, folder)
    if (UPDATE) writeFileSync(golden, transcript)
    expect(transcript).toBe(readFileSync(golden, 'utf8'))
  })

  it.each([
    ['dance s1', 'there is no verb ‘dance’; the verbs are servers, seed'],
    ['constructor', 'there is no verb ‘constructor’'],
    ['start s9', 'there is no server s9; the servers are s1, s2, s3'],
    ['write c /a 1', 'there is no client c'],
    ['write c a 1', 'expected write CLIENT /path TEXT'],
    ['client s1 at s2', 'the name s1 is taken'],
    ['client c s1', 'expected client NAME at SERVER'],
    ['crash s1 gently', 'expected crash SERVER power, or crash SERVER kill'],
    ['name A = leader', 'no serving leader is left for the name A'],
    ['run soon', 'expected run MILLISECONDS'],
    ['seed x', 'expected seed N'],
    ['servers 0', 'expected servers N'],
    ['setting tickTime 0', 'expected setting NAME N'],
  ])('name the line and the mistake in: %s', (line, message) => {
    const play = () => playScenario(parseScenario(`# a comment\n${line}`), createPeer)
    expect(play).toThrow(ScenarioError)
    expect(play).toThrow(`line 2: ${message}`)
  })
})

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

  it('name what is wrong with a line that cannot be played', () => {
    const play = (text: string) => () => playScenario(parseScenario(text), createPeer)
    expect(play('dance s1')).toThrow(new ScenarioError('there is no verb ‘dance’'))
    expect(play('start s9')).toThrow(new ScenarioError('there is no server s9'))
    expect(play('write c /a 1')).toThrow(new ScenarioError('there is no client c'))
    expect(play('crash s1 gently')).toThrow(
      new ScenarioError('a crash is by power or kill, not by ‘gently’'),
    )
    expect(play('name A = leader')).toThrow(
      new ScenarioError(
        'no serving leader is left for the name A: perhaps ‘await whole’ must come first',
      ),
    )
  })
})

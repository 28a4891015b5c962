import { describe, expect, it } from 'vitest'
import { fileAt } from '../../scripts/book/library.ts'
import {
  coursePages,
  messagePages,
  messagesIn,
  paragraphsOf,
  theoryOf,
  theoryPages,
} from '../../scripts/book/sentences.ts'

/**
 * What makes a sentence sound translated, as far as a search can find it. CONTRIBUTING.md has the
 * rules. Beside each pattern stands what is said instead.
 */
const PATTERNS: readonly (readonly [RegExp, string])[] = [
  [
    /(?:^|[.:;] )Who (?!is |was |has |knows |decides |leads |gets |watches |uses )[^?]*[.:;]/,
    'name the actor: "a server that …", "if you …"',
  ],
  [/\bwhoever\b/i, 'name the actor: "a server that …", "the client that …"'],
  [/\bsomebody\b/i, 'name the actor: "a client", "another program"'],
  [
    /\b(?:[Ww]hat|[Hh]ow|[Aa]s|[Ww]hen|[Ii]f) one (?:sees|has|can|may|must|writes|builds|finds|says|does|needs|wants)\b|\bOne (?:sees|can|may|must|finds)\b/,
    '"you …"',
  ],
  [
    /(?<!\b[Tt]here )\b(?:is|are|was|were) no (?!longer|more|less|fewer|different|other|better|worse|faster|slower|quorum\b)/,
    '"is not a …"',
  ],
  [/(?<!\b[Tt]here )\b(?:is|are|was) none\b/, 'say what it is not'],
  [/\bforth and back\b/, '"back and forth"'],
  [/\bdearer\b|\b(?:is|are|too|very|more) dear\b/, '"expensive"'],
  [/\banew\b/, '"again"'],
  [/\bso many (?!that)/, '"that many", or the number'],
  [/\bmachine hall\b/, '"data centre"'],
  [/\breign\b/, '"term", "epoch"'],
  [/\bfellows?\b/, '"the other servers"'],
  [/\bdata (?:have|are|were)\b/, '"data has", "data is"'],
  [/\b(?:comes? out|ends?|does?) otherwise\b/, '"ends differently"'],
  [/\bha(?:s|ve|d) had (?:its|their) time\b/, '"has expired"'],
]

function faultsOf(text: string): string[] {
  return paragraphsOf(text).flatMap((paragraph) =>
    PATTERNS.flatMap(([pattern, advice]) => {
      const found = pattern.exec(paragraph)
      return found === null
        ? []
        : [`"${paragraph.slice(Math.max(0, found.index - 30), found.index + 60)}": ${advice}`]
    }),
  )
}

describe('the English of the course', () => {
  it('has none of the phrases that make a reader stumble', () => {
    const pages = [
      ...coursePages().map((path) => [path, fileAt(path)] as const),
      ...theoryPages().map((path) => [path, theoryOf(path)] as const),
    ]
    expect(pages.length).toBeGreaterThan(80)
    expect(
      pages.flatMap(([path, text]) => faultsOf(text).map((fault) => `${path}: ${fault}`)),
    ).toEqual([])
  })

  it('is as plain where an exercise says what is wrong', () => {
    const messages = messagePages().flatMap((path) =>
      messagesIn(fileAt(path)).map((text) => [path, text] as const),
    )
    expect(messages.length).toBeGreaterThan(800)
    expect(
      messages.flatMap(([path, text]) => faultsOf(text).map((fault) => `${path}: ${fault}`)),
    ).toEqual([])
  })

  it.each([
    'Who treats pending as lost gives up too early.',
    'Ask whoever is there.',
    'A transaction is no request.',
    'What one can build from znodes.',
    'Go forth and back.',
    'The scenes that come out otherwise.',
  ])('is checked: %s', (sentence) => {
    expect(faultsOf(sentence)).toHaveLength(1)
  })

  it.each([
    'Who leads? The server with the longest log.',
    'There is no longer a leader.',
    '`Whoever` is a name in code.'.replace('Whoever', 'leader'),
  ])('is left alone: %s', (sentence) => {
    expect(faultsOf(sentence)).toEqual([])
  })
})

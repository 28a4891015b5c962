import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import ts from 'typescript'
import { describe, expect, it } from 'vitest'
import {
  brokenLinks,
  faultyCommands,
  linesInSight,
  type Repository,
  tally,
  unknownSymbols,
} from '../../scripts/book/audit.ts'
import { chapters, exercisesOf, SMALL_ZOOKEEPER } from '../../scripts/book/library.ts'
import { anchorOfName, isRulesPage, NAMED_LINK } from '../../scripts/book/rules.ts'
import { unprintedLines } from '../../scripts/book/unprinted.ts'
import { MUSEUM, parseScenario, playScenario, withBug } from '../../src/simulator/index.ts'
import { root } from '../../tools/root.ts'
import { nodesOf, sources } from '../../tools/source.ts'

const fileAt = (path: string) => readFileSync(join(root, path), 'utf8')

const repository: Repository = {
  exists: (path) => existsSync(join(root, path)),
  fileAt,
  scripts: new Set(
    Object.keys((JSON.parse(fileAt('package.json')) as { scripts: object }).scripts),
  ),
  members: membersOf(),
}

const documents = ['.', 'src', 'test', 'chapters', 'diagrams', 'exercises']
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: folder !== '.', encoding: 'utf8' }).map((name) =>
      join(folder, name),
    ),
  )
  .filter((path) => path.endsWith('.md') && !path.includes('node_modules'))
const pages = documents.filter((path) => dirname(path) === 'chapters')

describe('the Markdown of this repository', () => {
  it.each<[string, (text: string, path: string) => string[]]>([
    ['links to files and headings that exist', (text, path) => brokenLinks(path, text, repository)],
    ['names files and members that exist', (text) => unknownSymbols(text, repository)],
    [
      'tells the reader to type commands that exist',
      (text, path) => (path.startsWith('chapters') ? faultyCommands(text, repository) : []),
    ],
  ])('%s', (_, faultsOf) => {
    expect(documents.length).toBeGreaterThan(5)
    expect(
      documents.flatMap((path) => faultsOf(fileAt(path), path).map((fault) => `${path}: ${fault}`)),
    ).toEqual([])
  })
})

describe.each(pages)('%s', (path) => {
  const text = fileAt(path)

  it('links to functions and tests that exist, each once in its file', () => {
    const links = [...text.matchAll(NAMED_LINK)]
    const dead = links.filter(
      ([, name = '', file = '']) => anchorOfName(name, fileAt(join('chapters', file))) === null,
    )

    if (isRulesPage(path)) expect(links.length).toBeGreaterThan(0)
    expect(dead.map(([link]) => link)).toEqual([])
  })

  it('names scenarios whose bug breaks a guarantee with the seed that a reader gets', () => {
    for (const [, file = ''] of text.matchAll(/--scenario ([^`]+)/g)) {
      const scenario = parseScenario(fileAt(file))
      const exhibit = MUSEUM.find(({ name }) => name === scenario.variant?.name)!

      expect(playScenario(scenario, withBug(exhibit)).broken, file).not.toEqual([])
    }
  })

  it('names rules that --broken knows', async () => {
    for (const [, number, name] of text.matchAll(/chapter (\d+) --[^`]* --broken ([\w-]+)/g)) {
      const folder = chapters('.ts').find((one) => Number(one.slice(0, 2)) === Number(number))
      const { broken } = await import(`../../chapters/${folder}/broken.ts`)

      expect(Object.keys(broken)).toContain(name)
    }
  })
})

it('a chapter names only source files that exist', () => {
  const files = new Set(
    ['src', 'test', 'chapters', 'examples', 'exercises', 'scripts', 'tools']
      .flatMap((folder) => sources(folder))
      .map(({ path }) => posix.basename(path)),
  )
  const missing = pages.flatMap((path) =>
    [...fileAt(path).matchAll(/`(?:[\w-]+\/)*([\w-]+\.ts)`/g)]
      .filter(([, file = '']) => !files.has(file))
      .map(([quoted]) => `${path}: ${quoted}`),
  )
  expect(missing).toEqual([])
})

it('the table of contents has every chapter in order, with its demo and its exercises', () => {
  const rows = chapters('.md').map((name) => [
    `[${/^# (.+)$/m.exec(fileAt(`chapters/${name}.md`))?.[1]}](${name}.md)`,
    `\`npm run chapter ${Number(name.slice(0, 2))}\``,
    exercisesOf(name.slice(0, 2))
      .map(({ id }) => `[${id}](../exercises/${id}/README.md)`)
      .join(', '),
  ])
  const listed = (fileAt('chapters/README.md').match(/^\| \[\d\d .+/gm) ?? []).map((row) => {
    const [, chapter, , demo, exercises] = row.split('|').map((cell) => cell.trim())
    return [chapter, demo, exercises]
  })
  expect(listed).toEqual(rows)
})

it('a demo imports nothing from a later chapter', () => {
  const numberOf = (path: string) => Number(/^chapters\/(\d\d)-/.exec(path)?.[1] ?? 0)
  const files = sources('chapters')
  const wrong = files.flatMap(({ path, tree }) =>
    tree.statements
      .filter(ts.isImportDeclaration)
      .map(({ moduleSpecifier }) =>
        posix.join(posix.dirname(path), (moduleSpecifier as ts.StringLiteral).text),
      )
      .filter((imported) => numberOf(imported) > numberOf(path))
      .map((imported) => `${path}: ${imported}`),
  )
  expect(files.length).toBeGreaterThan(20)
  expect(wrong).toEqual([])
})

describe('the audit', () => {
  const small: Repository = {
    exists: (path) => ['a.md', 'src/a.ts', 'chapters/b.ts'].includes(path),
    fileAt: () => '# One, two: *three*\n\n```text\n# no heading\n```\n## `Four`\n## Four\n',
    scripts: new Set(['chapter', 'test']),
    members: new Map([['Peer', new Set(['step'])]]),
  }

  it('finds links that lead nowhere', () => {
    const text =
      '[a](a.md) [b](b.md) [c](https://x.org/y) [d](a.md#one-two-three) [e](a.md#four) ' +
      '[f](a.md#four-1) [g](a.md#no-heading) `[h](h.md)`\n```text\n[i](i.md)\n```\n'
    expect(brokenLinks('z.md', text, small)).toEqual(['b.md', 'a.md#no-heading'])
    expect(brokenLinks('src/z.md', '[a](../a.md) [b](a.md)', small)).toEqual(['a.md'])
  })

  it('finds names of files and members that do not exist', () => {
    const text =
      "`src/a.ts` `src/b.ts` `Peer.step` `Peer.stop()` Java's `Peer.leap` " +
      '`Learner.syncWithLeader` `a.b`\n```ts\n`src/c.ts`\n```\n'
    expect(unknownSymbols(text, small)).toEqual(['src/b.ts', 'Peer.stop()'])
  })

  it('finds commands that cannot be typed', () => {
    const fence =
      'Text.\n\n```sh\n$ npx tsx chapters/b.ts --x | head -3   # comment\n' +
      'npx tsx chapters/c.ts\nFOO=1 npm test && npm run chapters 4\nsudo rm -rf /\n```\n'
    expect(
      faultyCommands(`${fence}\nSee:\n\n    npm run chapter 4\n    frobnicate\n`, small),
    ).toEqual(['npx tsx chapters/c.ts', 'npm run chapters 4', 'sudo rm -rf /', 'frobnicate'])
  })

  it('counts the lines of output that are not folded', () => {
    const block = '```text\na\nb\n```\n'
    expect(
      linesInSight(
        `${block}\n<details><summary>More</summary>\n\n${block}\n</details>\n\n${block}`,
      ),
    ).toBe(4)
  })

  it('finds fenced blocks without a source', () => {
    const text =
      '<!-- code: src/a.ts f -->\n```ts\nf()\n```\n\n```sh\nls\n```\n\n```text\nmade up\n' +
      '```\n\n<!-- a remark -->\n```ts\nold\n```\n\n<!-- exercises: 04 -->\n'
    expect(tally(text).quotations.map(({ kind }) => kind)).toEqual(['code', 'exercises'])
    expect(tally(text).stray).toEqual(['made up', 'old'])
  })
})

describe('a page about a program', () => {
  const program = `import {
  log,
} from './log.ts'

/** A door. */
class Door {
  open() {
    log()
  }

  // It has the same body.
  close() {
    log()
  }
}
function close() {}
`

  function unprinted(...selections: string[]): string[] {
    const listings = selections.map((one) => `<!-- code: ${one} -->\n\`\`\`ts\n\`\`\`\n`)
    return unprintedLines(listings.join('\n'), 'a.ts', program)
  }

  it('need not print imports, comments, blank lines or the end of a class', () => {
    expect(unprinted('a.ts; line /class/', 'a.ts Door.open Door.close close')).toEqual([])
  })

  it('must print each line, even if it has printed an equal one', () => {
    const withGap = 'a.ts Door; lines /class/ - /close/; line /}/'

    expect(unprinted(withGap, 'b.ts close')).toEqual([
      'a.ts:13: log()',
      'a.ts:16: function close() {}',
    ])
  })

  it.each([
    ['open', '#L7-L9'],
    ['Door', '#L6-L15'],
    ['Door.close', '#L12-L14'],
    ['close', null],
    ['lock', null],
  ])('links the name %s only if it has one declaration', (name, anchor) => {
    expect(anchorOfName(`\`${name}\``, program)).toBe(anchor)
  })
})

/** The members of all exported classes, interfaces and objects of the full and the small server. */
function membersOf(): Map<string, Set<string>> {
  const found = new Map<string, Set<string>>()
  for (const { tree } of [...sources('src'), ...sources(SMALL_ZOOKEEPER.folder)]) {
    for (const node of nodesOf(tree)) {
      if (
        !(ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node)) ||
        node.name === undefined
      )
        continue
      const names = [...node.members].map((member) => member.name?.getText() ?? 'constructor')
      found.set(node.name.text, new Set([...(found.get(node.name.text) ?? []), ...names]))
    }
  }
  return found
}

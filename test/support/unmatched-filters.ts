import { parseCLI, type TestCase, type TestModule, type Vitest } from 'vitest/node'

/**
 * Returns a message for each word of the command that has selected no file, and for each
 * alternative of `-t` that has selected no test. Vitest itself accepts both in silence.
 */
export function unmatchedFilters(vitest: Vitest, modules: readonly TestModule[]): string[] {
  const { filter: words } = parseCLI(['vitest', ...process.argv.slice(2)])
  const unmatchedWords = words.filter((word) => !modules.some((file) => isNamedBy(word, file)))

  const titles = modules.flatMap(titlesRunIn)
  const unmatchedPatterns = alternativesOf(vitest.config.testNamePattern).filter(
    (pattern) => !titles.some((title) => pattern.test(title)),
  )

  return [
    ...unmatchedWords.map((word) => `no test file has "${word}" in its path. Correct that word.`),
    ...unmatchedPatterns.map(({ source }) => `no test that ran matches "${source}". Correct -t.`),
  ]
}

/** Like Vitest, ignores case, the kind of slashes, a leading `./`, and a line number. */
function isNamedBy(word: string, file: TestModule): boolean {
  const path = word.replaceAll('\\', '/').replace(/^(\.\.?\/)+|:\d+$/g, '')
  return file.moduleId.toLowerCase().includes(path.toLowerCase())
}

/** `-t` sees a title behind the titles of its groups, with spaces between them. */
function titlesRunIn(file: TestModule): string[] {
  const tests = [...file.children.allTests()].filter(hasRun)
  return tests.map((test) => test.fullName.replaceAll(' > ', ' '))
}

/** A test that has skipped itself with a reason was selected too. */
function hasRun(test: TestCase): boolean {
  const result = test.result()
  return result.state === 'passed' || (result.state === 'skipped' && result.note !== undefined)
}

function alternativesOf(pattern: RegExp | undefined): RegExp[] {
  if (pattern === undefined) return []

  // A bar that is escaped, or inside a group or a class, does not separate alternatives.
  const isPlainList = !/\(|\\\||\[[^\]]*\|/.test(pattern.source)
  return isPlainList ? pattern.source.split('|').map((one) => new RegExp(one)) : [pattern]
}

/** Puts a "Try it" button below the changes that a chapter suggests. The code pane makes them. */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Broken, BrokenRules } from '../../chapters/support/broken.ts'
import { changedSource } from '../../tools/cut.ts'
import { EDIT } from '../book/audit.ts'
import { fileAt, root } from '../book/library.ts'
import type { Suggestion } from './code-index.ts'

/** The names of the "Break it" items whose harm shows in their chapter's scene. */
const SHOWN_IN_SCENE: Readonly<Record<string, readonly string[]>> = {
  '01': ['half-is-enough'],
  '02': ['only-greater', 'never-highest', 'own-wish'],
  '04': ['diff-between', 'nobody-turned-away'],
  '05': ['version-stays', 'number-of-children'],
  '06': ['rounded-down', 'no-touches'],
  '07': ['other-zxid'],
  '09': ['any-token'],
  '16': ['earlier-terms'],
}

/** A quoted run with `--broken`: its options before and after that, and the rule's name. */
export const BROKEN_RUN =
  /^<!-- output: npx tsx \S+((?: [\w-]+)*) --broken ([\w-]+)([^;\n]*).*\n```text\n[^`]*```\n/gm

/** @param name the chapter, such as `04-zab` */
export async function withTryButtons(name: string, markdown: string): Promise<string> {
  const number = name.slice(0, 2)
  const address = `play=scene-${number}`
  const shown = SHOWN_IN_SCENE[number] ?? []
  const rules = shown.length === 0 ? {} : await brokenRulesOf(name)

  return markdown
    .replace(EDIT, (block, path: string, line: string, replacement = '') => {
      const changes = [changeOfLine(path, line, replacement)]
      return block.replace('\n```\n', (end) => end + button(address, changes))
    })
    .replace(BROKEN_RUN, (block, before: string, rule: string, after: string) => {
      if (!shown.includes(rule)) return block
      const [, variant] = /--([\w-]+)/.exec(before + after) ?? []
      const changes = changesOf(rules[rule]!)
      return block + button(variant ? `${address}&variant=${variant}` : address, changes)
    })
}

export async function brokenRulesOf(name: string): Promise<BrokenRules> {
  return (await import(pathToFileURL(join(root, 'chapters', name, 'broken.ts')).href)).broken
}

type Change = Suggestion['changes'][number]

/** An empty replacement deletes the line. */
function changeOfLine(path: string, line: string, replacement: string): Change | null {
  const lines = fileAt(path).split('\n')
  const index = lines.findIndex((one) => one.trim() === line)
  if (index < 0) return null
  const added = replacement === '' ? [] : [lines[index]!.replace(line, () => replacement)]
  return changeTo(path, lines.toSpliced(index, 1, ...added).join('\n'))
}

export function changesOf({ source, edits, and }: Broken): (Change | null)[] {
  const others = and ? changesOf(and) : []
  try {
    return [changeTo(source, changedSource(fileAt(source), { name: source, edits })), ...others]
  } catch {
    return [null]
  }
}

/** Leaves out what the file and its new text have in common at both ends. */
function changeTo(path: string, text: string): Change {
  const base = fileAt(path)
  const shorter = Math.min(base.length, text.length)
  let head = 0
  let tail = 0
  while (head < shorter && base[head] === text[head]) head++
  while (head + tail < shorter && base.at(-1 - tail) === text.at(-1 - tail)) tail++
  return { path, start: head, end: base.length - tail, text: text.slice(head, text.length - tail) }
}

/** No button if a change does not fit, as when a reader has made it in the clone already. */
function button(address: string, changes: readonly (Change | null)[]): string {
  if (!changes.every((change) => change !== null)) return ''
  const suggestion: Suggestion = { address, changes }
  const data = encodeURIComponent(JSON.stringify(suggestion))
  return `\n<div class="try-it"><button type="button" value="${data}">Try it</button></div>\n\n`
}

/** The diagram of the source's layers: which folder imports which. */

import { ascending } from '../../src/kernel/index.ts'
import { importsBetween } from '../../tools/import-rules.ts'
import { sources } from '../../tools/source.ts'
import type { Drawing } from './drawing.ts'

export function folderDiagrams(): Drawing[] {
  return [{ name: 'folders-layers', from: 'src', text: layers(importsBetween(sources('src'))) }]
}

/**
 * Leaves out an arrow if other arrows lead to the same folder, or the picture would be unreadable.
 * A dotted arrow imports only types.
 */
function layers(all: ReturnType<typeof importsBetween>): string {
  const valuesOf = (from: string) =>
    [...(all.get(from) ?? [])].flatMap(([to, what]) => (what === 'values' ? [to] : []))
  const reaches = (from: string, to: string): boolean =>
    valuesOf(from).some((next) => next === to || reaches(next, to))
  const lines = [...all].flatMap(([from, imports]) =>
    [...imports]
      .filter(([to]) => !valuesOf(from).some((other) => other !== to && reaches(other, to)))
      .map(([to, what]) => `  ${boxOf(from)} ${what === 'values' ? '-->' : '-.->'} ${boxOf(to)}`),
  )
  return ['flowchart TD', ...lines.sort(ascending), ''].join('\n')
}

function boxOf(folder: string): string {
  const title = folder === '' ? 'the package' : folder
  return `${title.replace(/\W/g, '_')}["${title}"]`
}

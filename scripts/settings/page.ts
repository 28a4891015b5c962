/** Renders the manual's page of settings from the table that the server parses. */
import { SECTIONS } from '../../src/node/config/known-settings.ts'
import type { Setting } from '../../src/node/config/setting.ts'

type Row = readonly [name: string, setting: Setting]

/** Returns the text of `docs/settings.md`. */
export function settingsPage(): string {
  const shown = ([name]: Row) => !name.startsWith('ssl.quorum.')
  const sections = Object.entries(SECTIONS).map(([title, table]) => ({
    title,
    rows: Object.entries(table).filter(shown),
  }))
  const all = sections.flatMap(({ rows }) => rows)
  return [
    INTRODUCTION,
    ...sections.map(({ title, rows }) => `## ${title}\n\n${workingTable(rows)}`),
    `## Settings that have no effect\n\n${IGNORED}\n\n${reasonsTable(all, 'ignored')}`,
    `## Settings that are refused\n\n${REFUSED}\n\n${reasonsTable(all, 'refused')}`,
  ].join('\n')
}

function workingTable(rows: readonly Row[]): string {
  const cells = rows
    .filter(([, { support }]) => support === 'works')
    .map(([name, { source, type, text }]) => [
      `\`${name}\`${MARKS[source]}`,
      type.label,
      type.defaultText,
      text,
    ])
  return table(['setting', 'type', 'default', 'what it does'], cells)
}

/** Settings with the same reason share a row. */
function reasonsTable(rows: readonly Row[], support: Setting['support']): string {
  const names = new Map<string, string[]>()
  for (const [name, setting] of rows) {
    if (setting.support === support)
      names.set(setting.text, [...(names.get(setting.text) ?? []), `\`${name}\``])
  }
  const cells = [...names].map(([reason, each]) => [each.join(', '), reason])
  return table(['setting', 'why'], cells)
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |\n`).join('')
}

const MARKS = { file: ' ¹', property: ' ²', both: '' }
const IGNORED = 'The server starts, and logs a warning for each of these settings.'
const REFUSED = 'These settings ask for a protection that is missing, so the server does not start.'

const INTRODUCTION = `# Settings

This page lists every setting in the ZooKeeper Administrator's Guide, and says what it does in this
server. Most work as in ZooKeeper. Some [have no effect](#settings-that-have-no-effect), and a few
[are refused](#settings-that-are-refused).

- Write a setting into \`zoo.cfg\` as \`name=value\`, or into \`java.env\` beside it as
  \`JVMFLAGS="-Dzookeeper.name=value"\`. If both have it, \`zoo.cfg\` counts.
- As in ZooKeeper, settings marked ¹ work only in \`zoo.cfg\`. Settings marked ² work only in
  \`java.env\`, and without the prefix: \`JVMFLAGS="-Djute.maxbuffer=4000000"\`.
- Save \`zoo.cfg\` as UTF-8, UTF-16 or Latin-1, with any line endings. Everything after the \`=\` is
  part of the value, so do not quote the value or add a comment after it.
- An invalid value stops the start if the setting is marked ¹ or turns on a protection. For other
  settings, the server warns and uses the default.
- Each setting with the prefix \`ssl.\` has a counterpart with the prefix \`ssl.quorum.\`, for the
  connections between servers.
- An empty address for a port means loopback.
- With \`extendedTypesEnabled\`, keep server ids below 255, or Apache's servers can fail.
- The items of a list are separated by commas. A \`*\` at the end of a name stands for any ending.

<!-- Made from src/node/config/known-settings.ts by \`npm run regenerate settings\`. -->
`

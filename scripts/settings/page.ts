/** The page of all settings, made from the table that the server itself reads. */
import { KNOWN_SETTINGS, type Support } from '../../src/node/config/known-settings.ts'

const FATES: Readonly<Record<Support, string>> = {
  works: 'works',
  idle: 'no effect',
  refused: 'refused',
}

/** `docs/settings.md` as Markdown. */
export function settingsPage(): string {
  const parts = KNOWN_SETTINGS.map(({ title, settings }) => {
    const rows = settings.map(
      ({ name, fate, text, property }) =>
        `| \`${name}\`${property === undefined ? '' : ' ¹'} | ${FATES[fate]} | ${text} |`,
    )
    return [
      `## ${title}`,
      '',
      '| setting | here | what the setting does, or why it has no effect |',
      '|---|---|---|',
      ...rows,
      '',
    ].join('\n')
  })
  return `${INTRODUCTION}\n${parts.join('\n')}`
}

const INTRODUCTION = `# Settings

This page lists every setting from the ZooKeeper Administrator's Guide, and says what it does in this server. A \`zoo.cfg\` that worked
with ZooKeeper works here too, except for two kinds of lines:

- A setting marked *no effect* is ignored. At startup, the server logs a warning about it.
- A setting marked *refused* asks for protection that this server does not provide. The server does not start until you remove the line.

Some rules for the files:

- Save \`zoo.cfg\` as UTF-8, UTF-16 or Latin-1, with any line endings. Everything after the \`=\` is part of the value, so do not quote
  the value or add a comment after it.
- As in ZooKeeper, settings marked ¹ do not work in \`zoo.cfg\`. Put them in the file \`java.env\` beside \`zoo.cfg\`:
  \`JVMFLAGS="-Djute.maxbuffer=4000000"\`. Many other settings also work in \`java.env\`,
  if you add the prefix \`zookeeper.\` to their names.
- Each setting with the prefix \`ssl.\` has a counterpart for the connections between servers.
  The counterpart has the prefix \`ssl.quorum.\` instead.
- A \`*\` at the end of a name is a wildcard: the row covers all settings with that prefix.

<!-- The tables are made from src/node/config/known-settings.ts by \`npm run settings\`. -->
`

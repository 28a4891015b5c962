/** Writes `docs/settings.md` anew from the server's own table: `npm run settings`. A test compares the two. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { settingsPage } from './settings/page.ts'

writeFileSync(join(import.meta.dirname, '../docs/settings.md'), settingsPage())
console.log('docs/settings.md is written')

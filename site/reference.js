// Writes the API reference as Markdown into pages/api. `npm run site` runs this in site/.
import process from 'node:process'
import { Application } from 'typedoc'

const app = await Application.bootstrapWithPlugins({ options: 'typedoc.json' })
const project = await app.convert()
if (project === undefined) process.exit(1)
const reflections = Object.values(project.reflections)
// What our errors inherit is declared in TypeScript's own files, which the site does not have.
for (const reflection of reflections)
  if (reflection.sources?.[0]?.fileName.includes('node_modules')) reflection.sources = undefined
await app.generateOutputs(project)

// Only the package's three entries are validated. Their links may lead into the other modules, so
// these are removed only after the links have been checked.
const isInternal = (reflection) => reflection.getFullName().startsWith('src/')
for (const reflection of reflections.filter(isInternal)) reflection.comment = undefined
app.validate(project)
for (const module of project.children.filter(isInternal)) project.removeReflection(module)
app.options.setValue('validation', { notExported: false, invalidLink: false, notDocumented: true })
app.validate(project)
if (app.logger.hasErrors() || app.logger.hasWarnings()) process.exitCode = 1

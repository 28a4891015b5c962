/** The exercises that can be solved in the website: those that are cut out of `src/`. */
import MarkdownIt from 'markdown-it'
import { allExercises, type Entry } from '../../exercises/support/catalogue.ts'
import { hintsOf } from '../../exercises/support/pages.ts'
import type { CodeIndex } from './code-index.ts'

/** The scene of their chapter calls none of their functions. `test/site/` checks this list. */
const NOT_IN_SCENE = ['01b', '03c', '05b', '08c', '09b']

const ALL = await allExercises()
export const WEB_EXERCISES = ALL.filter(({ source }) => source.startsWith('src/'))

const markdown = new MarkdownIt()

/** What the code pane knows about a starter. */
export function starterIndex(entry: Entry): CodeIndex {
  const { id, source } = entry
  const scene = NOT_IN_SCENE.includes(id) ? null : `play=scene-${id.slice(0, 2)}`
  const hints = hintsOf(entry).map((hint) => markdown.render(hint))
  const unlinked = { names: [], definitions: [], implementations: {}, related: {} }
  return { ...unlinked, isEditable: false, checkedBy: [], exercise: { id, source, scene, hints } }
}

/** Adds the list of exercises, or a task's button and hints. Other pages stay as they are. */
export function withExercises(path: string, text: string): string {
  if (path === 'exercises/README.md') {
    const list = `<ul class="exercise-list">${ALL.map(listItem).join('')}</ul>`
    return text.replace("<!-- the website's list of exercises -->", () => list)
  }

  const entry = WEB_EXERCISES.find(({ folder }) => path === `${folder}/README.md`)
  if (entry === undefined) return text
  const { id, mine } = entry
  const offer =
    `<p class="solve"><SolveButton path="${mine}" /> <PassMark id="${id}" /> ` +
    'The same checks run in your browser, and hints are below the task. ' +
    'Only the terminal checks types and gives marks.</p>'
  const hints = `<div><ExerciseHints path="${mine}" :count="${hintsOf(entry).length}" /></div>`
  return `${text.replace(/^Time: .*$/m, `$&\n\n${offer}`)}\n## Hints\n\n${hints}\n`
}

function listItem(entry: Entry): string {
  const { id, title } = entry
  const mark = WEB_EXERCISES.includes(entry) ? `<PassMark id="${id}" />` : '(terminal)'
  return `<li><a href="./${id}/index.html">${id} · ${markdown.renderInline(title)}</a> ${mark}</li>`
}

/** The exercises that can be solved in the website: those that are cut out of `src/`. */
import MarkdownIt from 'markdown-it'
import { allExercises, type Entry, referenceOf } from '../../exercises/support/catalogue.ts'
import { hintsOf, nextOnShortPath } from '../../exercises/support/pages.ts'
import { starterFor } from '../../exercises/support/workspace.ts'
import { bodiesOf } from '../../tools/cut.ts'
import { chapters } from '../book/library.ts'
import { type CodeIndex, type Link, urlOfPlace } from './code-index.ts'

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
  const exercise = { id, source, scene, hints, onward: onwardLinks(entry) }
  return { ...unlinked, isEditable: false, checkedBy: [], exercise }
}

function onwardLinks(entry: Entry): Link[] {
  const reference = referenceOf(entry)
  const lineAt = (offset: number) => reference.slice(0, offset).split('\n').length
  const { start, end } = bodiesOf(reference, entry.cut)[0]!
  const solution = { path: entry.source, first: lineAt(start), last: lineAt(end) }

  const number = entry.id.slice(0, 2)
  const chapter = chapters('.md').find((name) => name.startsWith(number))
  const next = WEB_EXERCISES.find(({ id }) => id > entry.id)
  const onPath = ALL.find(({ id }) => id === nextOnShortPath(entry.id))
  return [
    { text: 'The book’s solution', url: urlOfPlace(solution) },
    { text: `Back to chapter ${number}`, url: `chapters/${chapter}.html#exercises` },
    ...linkTo(next, 'Next exercise'),
    ...linkTo(onPath, 'Next on the short path'),
    { text: 'All your work', url: 'exercises/index.html#in-the-book' },
  ]
}

function linkTo(entry: Entry | undefined, label: string): Link[] {
  if (entry === undefined) return []
  return [{ text: `${label}: ${entry.id}`, url: `${entry.folder}/index.html` }]
}

/** Says above a chapter's list of exercises which of them can be solved in the website. */
export function withInvitation(chapter: string): string {
  return chapter.replace(/^<!-- exercises: (\d\d) -->\n/m, (comment, number) => {
    const ids = WEB_EXERCISES.map(({ id }) => id).filter((id) => id.startsWith(number))
    if (ids.length === 0) return comment
    return (
      `${comment}You can solve ${new Intl.ListFormat('en-GB').format(ids)} here in the book: ` +
      'open an exercise, and press "Solve it here".\n\nYou can also work in a terminal. '
    )
  })
}

/** Adds the list of exercises, a task's button and hints, or the program that a task repairs. */
export function withExercises(path: string, text: string): string {
  if (path === 'exercises/README.md') {
    const list = `<div><WorkButtons /></div><ul class="exercise-list">${ALL.map(listItem).join('')}</ul>`
    return text.replace("<!-- the website's list of exercises -->", () => list)
  }

  const entry = ALL.find(({ folder }) => path === `${folder}/README.md`)
  if (entry?.draft !== undefined) return withProgram(text, entry)
  if (entry === undefined || !WEB_EXERCISES.includes(entry)) return text

  const { id, mine } = entry
  const offer =
    `<p class="solve"><SolveButton path="${mine}" /> <PassMark id="${id}" /> ` +
    'The same checks and the same compiler run in your browser. Hints are below the task.</p>'
  const hints = `<div><ExerciseHints path="${mine}" :count="${hintsOf(entry).length}" /></div>`
  const task = text.replace('To begin, type', 'In a terminal, type')
  return `${task.replace(/^Time: .*$/m, `$&\n\n${offer}`)}\n## Hints\n\n${hints}\n`
}

function withProgram(task: string, entry: Entry): string {
  const program = starterFor(entry).replace(/^(\/\/.*\n)+\n/, '')
  const section = [
    '## The program to repair',
    `This exercise needs a clone. There, the command above puts this program into \`${entry.mine}\`.`,
    `\`\`\`ts\n${program}\`\`\``,
  ]
  return task.replace('## What is provided', (heading) => [...section, heading].join('\n\n'))
}

function listItem(entry: Entry): string {
  const { id, title } = entry
  const mark = WEB_EXERCISES.includes(entry) ? `<PassMark id="${id}" />` : '(terminal)'
  return `<li><a href="./${id}/index.html">${id} · ${markdown.renderInline(title)}</a> ${mark}</li>`
}

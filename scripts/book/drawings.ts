/** All diagrams of the book, each with its text and with what it is made from. */
import type { Drawing } from '../diagrams/drawing.ts'
import { folderDiagrams } from '../diagrams/folders.ts'
import { ideaPictures, TOLD } from '../diagrams/ideas/all.ts'
import { stateDiagrams } from '../diagrams/states.ts'
import { chapters, fileAt } from './library.ts'
import type { Outputs } from './outputs.ts'

/**
 * What each demo draws of itself, the states that are seen in runs, the folders of the source, and
 * the pictures of ideas.
 * @param report receives progress messages
 */
export async function drawings(
  outputs: Outputs,
  report: (what: string) => void = () => undefined,
): Promise<Drawing[]> {
  // Only the diagrams that a chapter shows: a long run is better watched in the lab.
  const names = chapters('.md').filter((name) =>
    fileAt(`chapters/${name}.md`).includes(`diagrams/${name}.mmd`),
  )
  let finished = 0
  const count = () => report(`${finished} of ${names.length} chapters have told their stories …`)
  count()
  const stories = await Promise.all(
    names.map(async (chapter) => {
      const story = await storyOf(chapter, outputs)
      finished++
      count()
      return story
    }),
  )
  report('the states that are seen in runs …')
  const printed = await outputs.of(TOLD)
  return [
    ...stories,
    ...(await stateDiagrams()),
    ...folderDiagrams(),
    ...ideaPictures((command) => printed(command, 0)),
  ]
}

/**
 * The files of a drawing in `diagrams/`: first the one with its text, then the picture, unless that
 * is the text.
 */
export function filesOf({ name, isPicture }: Drawing): string[] {
  return isPicture ? [`${name}.svg`] : [`${name}.mmd`, `${name}.svg`]
}

/** What stands in the file with a drawing's text. The file says from what it is made. */
export function fileTextOf({ from, text, isPicture }: Drawing): string {
  return isPicture ? text : `%% from ${from}\n${text}`
}

async function storyOf(chapter: string, outputs: Outputs): Promise<Drawing> {
  const from = `npx tsx chapters/${chapter}.ts --diagram`
  const outputOf = await outputs.of([from])
  return { name: chapter, from, text: outputOf(from, 0) }
}

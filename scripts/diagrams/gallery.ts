/** The text of `diagrams/README.md`: every diagram with the caption that its chapter gives it. */
import { chapters, fileAt, SMALL_ZOOKEEPER } from '../book/library.ts'
import type { Drawing } from './drawing.ts'

const INTRODUCTION = `# Diagrams

<!-- npm run diagrams writes this page, with scripts/diagrams/gallery.ts. -->

Here is every diagram of [the book](../chapters/README.md), by chapter. You may use them in your own lectures, under the project's [licence](../LICENSE).

**To put a diagram on a slide,** save its SVG file, and insert it as an image. Each kind of diagram has been tried in LibreOffice Impress, librsvg and resvg, but not in PowerPoint or Keynote. A diagram is light on a slide, and follows your theme in a browser. If your program needs a PNG, make one with librsvg (on Debian, \`librsvg2-bin\`):

\`\`\`sh
rsvg-convert --zoom 3 diagrams/04-zab.svg --output 04-zab.png
\`\`\`

**To redraw a diagram,** change the source that is named below it, or its labels in [\`scripts/diagrams/\`](../scripts/diagrams), and run \`npm run diagrams\`. Diagrams with a Mermaid text need Chromium for that. The command overwrites these texts, so edit a copy if you want a variant of your own.`

/** A diagram in a page: the name of its files, its description, and perhaps a caption. */
const FIGURE = /^!\[(.*)\]\(\.\.\/diagrams\/(.+)\.svg\)(?:\n\n(\*.+\*)$)?/gm

export function galleryOf(drawings: readonly Drawing[]): string {
  const ofChapters = chapters('.md').map((name) => `chapters/${name}.md`)
  const pages = [...ofChapters, SMALL_ZOOKEEPER.page, 'src/README.md']
  const sections = pages.flatMap((path) => sectionOf(path, drawings))
  return `${[INTRODUCTION, ...sections].join('\n\n')}\n`
}

/** The paragraphs for one page; none if it has no diagram. */
function sectionOf(path: string, drawings: readonly Drawing[]): string[] {
  const text = fileAt(path)
  const figures = [...text.matchAll(FIGURE)].flatMap(([, description, name, caption]) => {
    const drawing = drawings.find((one) => one.name === name)
    if (drawing === undefined) throw new Error(`${path} shows ${name}.svg, which has no source`)
    return [`![${description}](${name}.svg)`, caption ?? `*${description}.*`, sourceOf(drawing)]
  })
  if (figures.length === 0) return []

  const title = /^# (.+)$/m.exec(text)![1]!
  return [`## ${title.split(':')[0]}`, `From [${title}](../${path}).`, ...figures]
}

function sourceOf({ name, from, isPicture }: Drawing): string {
  const file = from.replace('npx tsx ', '').split(' ')[0]
  const mermaid = isPicture ? '' : ` · [Mermaid text](${name}.mmd)`
  return `[${name}.svg](${name}.svg)${mermaid} · source: [\`${from}\`](../${file})`
}

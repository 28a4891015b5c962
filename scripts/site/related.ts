/** Finds the sections that explain a source file, its exercises and its tests. */
import { posix } from 'node:path'
import MarkdownIt from 'markdown-it'
import { anchorOf } from '../../tools/anchors.ts'
import { chapters, exercisesOf, fileAt, SMALL_ZOOKEEPER } from '../book/library.ts'
import type { CodeIndex, Link } from './code-index.ts'
import { coursePlugin } from './markdown.ts'
import { filesBelow, kindOf, locate } from './places.ts'
import { SUBJECTS } from './test-subjects.ts'

const MAX_TESTS = 3
/** It imports every part of a server, so its tests are not about any one of them. */
const WHOLE_SERVER = 'src/peer/peer.ts'

export class Related {
  private readonly sections = chapters('.md').flatMap((name) =>
    sectionsOf(`chapters/${name}.md`, name.slice(0, 2)),
  )
  private readonly appendix = sectionsOf(SMALL_ZOOKEEPER.page, 'Appendix:')
  private readonly exercises = exercisesOf('0').concat(exercisesOf('1'))
  private readonly texts = new Map<string, string>()
  private readonly sources = filesBelow('src')
  private readonly tests = filesBelow('test').filter((path) => path.endsWith('.test.ts'))

  of(path: string): CodeIndex['related'] {
    const links = {
      'Explained in': this.explanationsOf(path),
      Exercise: this.exercises
        .filter(({ id }) => this.text(`exercises/${id}/exercise.ts`).includes(`source: '${path}'`))
        .map(({ id, title }) => ({ text: `${id} ${title}`, url: locate(`exercises/${id}`)! })),
      Test: this.testsOf(path).map((test) => ({ text: test, url: locate(test)! })),
    }
    return Object.fromEntries(Object.entries(links).filter(([, list]) => list.length > 0))
  }

  /**
   * The tests that have the file's name or list it in `SUBJECTS`, or else those of its layer that
   * use its functions. An internal file is tested through the nearest files that import it.
   */
  testsOf(path: string): string[] {
    const [, layer] = /^src\/(?:\w+\/(?=shell\/|museum\/))?(\w+)\//.exec(path) ?? []
    if (layer === undefined) return []
    const tests = this.tests.filter((test) => test.startsWith(`test/${layer}/`))
    const listed = this.tests.filter((test) => SUBJECTS[test]?.includes(path))

    const others = new Set(this.sources.filter((one) => one.includes(`/${layer}/`)))
    others.delete(WHOLE_SERVER)
    for (let files = [path]; files.length > 0; ) {
      const named = tests.filter((test) => files.some((file) => stemOf(file) === stemOf(test)))
      const own = [...named, ...listed]
      const using = tests.filter((test) => files.some((file) => this.uses(test, file)))
      const found = own.length > 0 ? own : using
      if (found.length > 0) return found.slice(0, MAX_TESTS)

      for (const file of files) others.delete(file)
      files = [...others].filter((other) => files.some((file) => this.uses(other, file)))
    }
    return []
  }

  /** The sections that quote or name the file, or else the chapter of its layer. */
  private explanationsOf(path: string): Link[] {
    // The appendix also points to the full server's files, but it does not explain them.
    const appendix = path.startsWith(SMALL_ZOOKEEPER.folder) ? this.appendix : []
    const sections = [...appendix, ...this.sections].filter(({ html }) =>
      html.includes(`/code/${path}.html`),
    )
    if (sections.length > 0) return sections.map(({ link }) => link)

    const theory = this.text(`${path.split('/', 2).join('/')}/index.ts`)
    const [, chapter] = /Chapter: `(chapters\/[\w-]+)\.md`/.exec(theory) ?? []
    const first = this.sections.find(({ link }) => link.url.startsWith(`${chapter}.html`))
    return first === undefined ? [] : [first.link]
  }

  /** True if `user` imports a value of `file`, directly or through an `index.ts`. */
  private uses(user: string, file: string): boolean {
    const imports = this.text(user).matchAll(/^import (?!type)([^']*) from '(\.[^']+)'/gm)
    return [...imports].some(([, names = '', from = '']) => {
      const target = posix.join(posix.dirname(user), from)
      if (target === file) return true
      if (!file.startsWith(target.replace(/index\.ts$/, ''))) return false
      const exported = this.text(file).matchAll(
        /^export (?:async )?(?:function|class|const) (\w+)/gm,
      )
      return [...exported].some(([, name]) => names.split(/\W+/).includes(name!))
    })
  }

  /** Empty for a missing file. */
  private text(path: string): string {
    if (!this.texts.has(path)) this.texts.set(path, kindOf(path) === 'file' ? fileAt(path) : '')
    return this.texts.get(path)!
  }
}

/** The sections of a page, without those that only list files. `label` precedes each heading. */
function sectionsOf(relativePath: string, label: string): { link: Link; html: string }[] {
  const markdown = new MarkdownIt({ html: true }).use(coursePlugin, locate)
  const taken = new Set<string>()
  return markdown
    .render(fileAt(relativePath), { relativePath })
    .split(/<h[1-3]>/)
    .slice(1)
    .flatMap((html) => {
      const heading = markdown.utils.unescapeAll(html.split('</h', 1)[0]!.replace(/<.*?>/g, ''))
      const url = `${locate(relativePath)}#${anchorOf(heading, taken)}`
      const text = `${label} ${heading.replace(/^\d\d · /, '')}`
      return /^(Further reading|Exercises)/.test(heading) ? [] : { link: { text, url }, html }
    })
}

function stemOf(path: string): string {
  return posix.basename(path).split('.', 1)[0]!
}

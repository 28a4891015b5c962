/** The parts of the site's build that need neither VitePress nor a browser. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import MarkdownIt from 'markdown-it'
import { describe, expect, it, onTestFinished } from 'vitest'
import { CHAPTER_RUNS } from '../../lab/world/catalogue.ts'
import { sceneAt } from '../../lab/world/scene.ts'
import { chapters, fileAt } from '../../scripts/book/library.ts'
import { deadLinks } from '../../scripts/site/links.ts'
import { coursePlugin } from '../../scripts/site/markdown.ts'
import { locate, sourceOf } from '../../scripts/site/places.ts'

const markdown = new MarkdownIt({ html: true })
coursePlugin(markdown, locate, sourceOf)

describe('Markdown in the site', () => {
  const render = (text: string) => markdown.render(text, { relativePath: 'docs/backup.md' })
  const renderChapter = (text: string) => markdown.render(text, { relativePath: 'chapters/a.md' })

  it('links paths, files and folders to their pages', () => {
    const html = render('`src/zab/leader.ts`, [Zab](../src/zab/), [home](../README.md#use)')
    expect([...html.matchAll(/href="(.*?)"/g)].map(([, url]) => url)).toEqual([
      '../code/src/zab/leader.ts.html',
      '../code/src/zab/index.ts.html',
      '../readme.html#use',
    ])
  })

  it('links the caption of a listing to the quoted lines', () => {
    const file = 'src/quorum/majority.ts'
    const lines = fileAt(file).split('\n')
    const first = lines.findIndex((line) => line.startsWith('export '))
    const listing = lines.slice(first, first + 2).join('\n')
    const comment = `<!-- code: ${file}; lines /a/ - /b/ -->`
    const text = `${comment}\n~~~ts\n${listing}\n~~~\n*From [it](../${file})*`
    expect(render(text)).toContain(`majority.ts.html#L${first + 1}-L${first + 2}"`)
  })

  it('links the name of a function if the page quotes its file', () => {
    expect(render('`commitInOrder`')).not.toContain('href')
    const html = render('<!-- code: src/zab/broadcast.ts -->\n\n`commitInOrder`, `commit`')
    expect(html.match(/broadcast\.ts\.html#L\d+-L\d+/g)).toHaveLength(1)
  })

  it('opens the function that a chapter’s link names, and links the others of its file', () => {
    const html = renderChapter('[`onAck`](../src/zab/broadcast.ts) calls `commitInOrder`.')
    const lines = fileAt('src/zab/broadcast.ts').split('\n')
    const opened = [...html.matchAll(/#L(\d+)/g)].map(([, first]) => lines[Number(first) - 1])

    expect(opened).toEqual([
      expect.stringContaining('function onAck('),
      expect.stringContaining('function commitInOrder('),
    ])
  })

  it('does not link a method of the small ZooKeeper to its namesake in the full server', () => {
    const text = '<!-- code: src/election/election.ts -->\n\n`beginRound`'
    const small = '<!-- code: exercises/build/reference/election.ts -->\n\n'

    expect(renderChapter(text)).toContain('href')
    expect(renderChapter(small + text)).not.toContain('href')
  })

  it('publishes no hints and nothing outside the project’s folders', () => {
    const paths = ['exercises/01a/hints.md', 'node_modules/vite/package.json', 'src/../.npmrc']
    expect(paths.map(locate)).toEqual([null, null, null])
  })

  it('keeps a placeholder in angle brackets visible', () => {
    expect(render('Connect to <host> now.')).toContain('&lt;host&gt;')
  })

  it('offers the runs of every chapter', () => {
    const offered = chapters('.md').flatMap((name) => {
      const relativePath = `chapters/${name}.md`
      const html = markdown.render(fileAt(relativePath), { relativePath })
      return [...html.matchAll(/lab\/index\.html\?([^"]+)"/g)].map(
        ([, address = '']) => sceneAt(address.replaceAll('&amp;', '&')).play,
      )
    })
    expect(new Set(offered)).toEqual(
      new Set([
        ...CHAPTER_RUNS.map(({ play }) => play),
        ...chapters('.md').map((name) => `scene-${name.slice(0, 2)}`),
      ]),
    )
  })
})

describe('the check for dead links', () => {
  it('finds missing files, anchors and lines, and links that leave the base', () => {
    const folder = mkdtempSync(join(tmpdir(), 'site-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const alive = ['/zk/', '#top', 'code/a.ts.html#L2', 'https://zookeeper.apache.org/']
    const dead = ['gone.html', '#bottom', 'code/a.ts.html#L3', '/index.html']
    const links = [...alive, ...dead].map((link) => `<a href="${link}">`)
    mkdirSync(join(folder, 'code'))
    writeFileSync(join(folder, 'index.html'), `<h1 id="top">${links.join('')}`)
    writeFileSync(join(folder, 'code/a.ts.html'), '')
    writeFileSync(join(folder, 'code/a.ts.txt'), 'one\ntwo')
    expect(deadLinks(folder, '/zk/').map(({ link }) => link)).toEqual(dead)
  })
})

/** Tests of the pages in the installed package. `package.test.ts` installs it. */
import { once } from 'node:events'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import MarkdownIt from 'markdown-it'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startEnsemble, type TestEnsemble } from '../../src/testing.ts'
import { Authority } from '../../tools/certificates.ts'
import { root } from '../../tools/root.ts'
import { freePort, until } from '../../tools/servers.ts'
import { Running } from './examples.ts'

const markdown = new MarkdownIt({ html: true })

/** Each program of a page, with its section and the output that the page shows below it. */
function programsIn(page: string): [title: string, program: string, output: string][] {
  const tokens = markdown.parse(fs.readFileSync(path.join(root, page), 'utf8'), {})
  return tokens.flatMap((token, i) => {
    if (token.info !== 'js') return []
    const heading = tokens.slice(0, i).findLastIndex(({ type }) => type === 'heading_open')
    const title = `${page}: ${tokens[heading + 1]?.content}`
    return [[title, token.content, tokens[i + 1]?.content ?? '']]
  })
}

/** The links and images in the pages of a folder whose target does not exist. */
export function deadLinksIn(folder: string): string[] {
  const files = fs.readdirSync(folder, { recursive: true, encoding: 'utf8' })
  return files
    .filter((file) => file.endsWith('.md'))
    .flatMap((file) => {
      const html = markdown.render(fs.readFileSync(path.join(folder, file), 'utf8'))
      return [...html.matchAll(/<\w[^>]* (?:href|src)="(?!\w+:|#)([^"#]+)/g)]
        .map(([, target = '']) => decodeURI(target))
        .filter((target) => !fs.existsSync(path.join(folder, path.dirname(file), target)))
        .map((target) => `${file}: ${target}`)
    })
}

/** @param project returns the folder of a project that has installed the package */
export function describeManual(project: () => string): void {
  describe('the manual', () => {
    let ensemble: TestEnsemble
    let securePort = 0
    beforeAll(async () => {
      const authority = new Authority(project(), 'ca')
      authority.issue('client', '/CN=client')
      // The value of a system property cannot contain a space, and the project's path does.
      const jaas = path.join(fs.mkdtempSync(path.join(os.tmpdir(), 'zk-jaas-')), 'jaas.conf')
      const module = 'org.apache.zookeeper.server.auth.DigestLoginModule'
      fs.writeFileSync(jaas, `Server { ${module} required user_ada="secret"; };`)
      securePort = await freePort()
      const settings = {
        secureClientPort: securePort,
        secureClientPortAddress: '127.0.0.1',
        'ssl.keyStore.location': authority.issue('server', '/CN=server'),
        'ssl.trustStore.location': authority.file,
        'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
        'java.security.auth.login.config': jaas,
      }
      ensemble = await startEnsemble({ servers: 1, settings })
      fs.rmSync(path.dirname(jaas), { recursive: true })
    })
    afterAll(() => ensemble?.close())

    async function outputAndCodeOf(program: string) {
      fs.writeFileSync(path.join(project(), 'manual.mjs'), program)
      const running = new Running(project(), 'manual.mjs')
      const [code] = await once(running.child, 'close')
      return [running.output, code]
    }

    const programs = ['docs/client.md', 'docs/recipes.md'].flatMap(programsIn)
    it.each(programs)(
      '%s: the program prints what the page says',
      async (title, program, output) => {
        const text = program
          .replaceAll('127.0.0.1:2181', ensemble.connectString)
          .replaceAll('127.0.0.1:2281', `127.0.0.1:${securePort}`)
        expect(await outputAndCodeOf(text)).toEqual([output, 0])

        // A recipe may keep its state, as a counter does.
        const again = title.startsWith('docs/recipes.md') ? expect.any(String) : output
        expect(await outputAndCodeOf(text), 'the second run').toEqual([again, 0])
      },
    )

    it('has a program on node-zookeeper-client that closes its client, and passes', async () => {
      const [, program] = programsIn('docs/testing.md').find(([title]) =>
        title.endsWith('node-zookeeper-client'),
      )!
      const shortSearch = program.replace(/}\)\n$/, '}, { runs: 40 })')
      expect(await outputAndCodeOf(shortSearch)).toEqual(['', 0])
    })

    it('has a live page that `zk lab` serves without any build tool', async () => {
      const zk = 'node_modules/zookeeper-from-scratch/dist/zk.js'
      const lab = new Running(project(), zk, 'lab', '-server', ensemble.connectString)
      try {
        const address = await until('an address', () => /(http:\S+)\n/.exec(lab.output)?.[1])
        const get = async (name: string) => (await fetch(address + name)).text()
        expect(await get('page.js')).toContain('Log in')
        expect(await get('page.css')).toContain('#servers')
        expect(await get('znode?path=/')).toContain('zookeeper')
      } finally {
        await lab.interrupt()
      }
    })
  })
}

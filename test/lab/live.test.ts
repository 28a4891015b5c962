/** The live page in a browser, with three real servers. Whom it refuses besides: `test/cli/live.test.ts`. */
import { createServer } from 'node:http'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { openBrowser } from '../../scripts/lab/browser.ts'
import { createClient } from '../../src/index.ts'
import { type LiveEnsemble, openLiveEnsemble } from '../support/live-page.ts'
import { until } from '../support/servers.ts'

let live: LiveEnsemble
let browser: Browser
let page: Page

beforeAll(async () => {
  live = await openLiveEnsemble(3, 24_960)
  browser = await openBrowser()
  page = await browser.newPage()
  page.setDefaultTimeout(60_000)
  await page.goto(live.page.address)
})
afterAll(async () => {
  await browser?.close()
  await live?.close()
})

const card = (text: string) => page.locator('#servers li').filter({ hasText: text })

describe('the live page', () => {
  it('shows three servers, kills the leader by a click, and starts it again', async () => {
    await card('follower').nth(1).waitFor()
    const [name = ''] = (await card('leader').innerText()).split(' ·')
    await card(name).getByRole('button', { name: 'Kill' }).click()
    await card(`${name} · killed`).waitFor()
    await card('leader').waitFor()
    expect(await card('leader').innerText()).not.toContain(name)
    await card(name).getByRole('button', { name: 'Start' }).click()
    await card(`${name} · follower`).waitFor()
  })

  it('creates, opens, changes and deletes a znode', async () => {
    await page.getByLabel('Name of a new child').fill('seat-1')
    await page.getByRole('button', { name: 'Create' }).click()
    await page.getByRole('button', { name: 'seat-1' }).click()
    await page.getByLabel('Data').fill('Ada')
    await page.getByRole('button', { name: 'Save' }).click()
    await page.getByText('version 1').waitFor()
    expect((await live.subject.znode('/seat-1')).data).toBe('Ada')
    await page.getByRole('button', { name: 'Delete' }).click()
    await page.getByText('/seat-1 is deleted.').waitFor()
    expect((await live.subject.znode('/')).children).toEqual(['zookeeper'])
  })

  it('shows names and data as text, whatever they contain', async () => {
    const markup = '<img src=x onerror=document.title=1>'
    const turned = 'turned \u202e round'
    const zk = createClient({ servers: live.ensemble.connectString })
    await zk.create('/strange')
    await zk.create(`/strange/${markup}`, {
      data: `${markup}</textarea><script>document.title=2</script>`,
    })
    await zk.create(`/strange/${turned}`, { data: turned })
    await zk.create('/strange/long', { data: 'x'.repeat(1_000_000) })
    await zk.create('/strange/binary', { data: new Uint8Array([0xff, 0xfe, 0, 1]) })
    await zk.close()
    await page.reload()
    await page.getByRole('button', { name: 'strange' }).click()
    const data = page.getByLabel('Data')
    const open = async (name: string) => {
      await page.getByRole('button', { name, exact: true }).click()
      await page.getByRole('heading', { name: `/strange/${name}`, exact: true }).waitFor()
      return data.inputValue()
    }
    expect(await open(markup)).toBe(`${markup}</textarea><script>document.title=2</script>`)
    expect(await page.locator('img').count()).toBe(0)
    expect(await page.title()).toBe('The ensemble, live')
    expect((await open('long')).length).toBe(1_000_000)
    expect(await open('binary')).toBe('4 bytes that are not text')
    expect(await data.isDisabled()).toBe(true)
    // A mark that turns the direction of writing is shown by its number, so that it turns nothing round.
    await page.getByRole('button', { name: 'turned' }).click()
    expect(await page.getByRole('heading', { name: 'turned' }).innerText()).toBe(
      '/strange/turned ⟨U+202E⟩ round',
    )
  })

  it('answers neither another page nor an address without its secret', async () => {
    const [origin, secret] = [
      new URL(live.page.address).origin,
      new URL(live.page.address).pathname,
    ]
    // A page of another origin that has come to know the secret.
    const server = createServer((_, response) =>
      response.writeHead(200, { 'content-type': 'text/html' }).end('<title>another page</title>'),
    )
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    const other = await browser.newPage()
    await other.goto(`http://127.0.0.1:${(server.address() as { port: number }).port}/`)
    const kill = `fetch('${origin}${secret}wish', { method: 'POST', body: '{"do":"kill","server":1}', mode: 'no-cors' }).then(() => 'sent', () => 'failed')`
    await other.evaluate(kill)
    expect(
      await other.evaluate(
        `fetch('${origin}${secret}servers').then((response) => response.text(), () => 'refused')`,
      ),
    ).toBe('refused')
    const refused = await other.goto(`${origin}/`)
    expect([refused?.status(), await refused?.text()]).toEqual([
      403,
      '{"error":"The address is not complete: its secret is missing."}',
    ])
    await until('server 1 still runs', () => live.ensemble.members[0]?.condition === 'running')
    await other.close()
    server.close()
  })
})

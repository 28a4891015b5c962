/** The dynamic configuration files, which have Java's format. */
import fs from 'node:fs'
import path from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { ascending } from '../../src/kernel/index.ts'
import { DynamicFiles } from '../../src/node/config/dynamic-config.ts'
import { loadConfiguration } from '../../src/node/index.ts'
import { tempFolder } from '../../tools/temp-folder.ts'

const folders: string[] = []
afterEach(() => {
  for (const folder of folders.splice(0)) fs.rmSync(folder, { recursive: true })
})

const MEMBERS = 'server.1=127.0.0.1:2001:3001:participant\nserver.2=127.0.0.1:2002:3002:participant'

function folderWith(lines: readonly string[]): {
  readonly file: string
  readonly read: (end: string) => string
  readonly names: () => string[]
} {
  const folder = tempFolder('zk-dynamic-')
  folders.push(folder)
  const file = `${folder}/zoo.cfg`
  fs.writeFileSync(path.join(folder, 'myid'), '2\n')
  fs.writeFileSync(
    file,
    [
      '# ours',
      `dataDir=${folder}`,
      'initLimit=10',
      'syncLimit=5',
      'reconfigEnabled=true',
      ...lines,
      '',
    ].join('\n'),
  )
  return {
    file,
    read: (end) => fs.readFileSync(file + end, 'utf8'),
    names: () => fs.readdirSync(folder).sort(ascending),
  }
}

describe('the dynamic configuration files', () => {
  it.skipIf(process.platform === 'win32')('have the mode of zoo.cfg', async () => {
    const { file } = folderWith(MEMBERS.split('\n'))
    fs.chmodSync(file, 0o640)
    const files = new DynamicFiles(file, 2n, '127.0.0.1:2002:3002:participant', () => undefined)
    await files.write(`${MEMBERS}\nversion=1`, `${MEMBERS}\nversion=2`)
    for (const end of ['', '.bak', '.dynamic.1', '.dynamic.next'])
      expect(fs.statSync(file + end).mode & 0o777, end).toBe(0o640)
  })

  it.each([
    [';0.0.0.0:2181', [expect.stringContaining('has replaced clientPortAddress=127.0.0.1')]],
    [';127.0.0.1:2181', []],
    ['', []],
  ])('warn if a line that ends in "%s" opens the client port', async (end, expected) => {
    const { file } = folderWith(['clientPort=2181', 'clientPortAddress=127.0.0.1'])
    const logs: string[] = []
    const files = new DynamicFiles(file, 2n, '', (_, message) => logs.push(message))
    await files.write(`${MEMBERS}${end}\nversion=1`, null)
    expect(logs).toEqual(expected)
  })

  it('do not warn if the line keeps an empty clientPortAddress on loopback', async () => {
    const { file } = folderWith(['clientPort=2181', 'clientPortAddress='])
    const logs: string[] = []
    const files = new DynamicFiles(file, 2n, '', (_, message) => logs.push(message))

    await files.write(`${MEMBERS};127.0.0.1:2181\nversion=1`, null)

    expect(logs).toEqual([])
  })

  it('persist the current and the proposed configuration', async () => {
    const { file, read, names } = folderWith(['clientPort=2181', ...MEMBERS.split('\n')])
    const before = read('')
    const logs: string[] = []
    const files = new DynamicFiles(file, 2n, '127.0.0.1:2002:3002:participant', (_, message) =>
      logs.push(message),
    )
    const observer = 'server.3=127.0.0.1:2003:3003:observer;127.0.0.1:2183'
    const next = `${MEMBERS}\n${observer}\nversion=100000007`
    await files.write(`${MEMBERS}\nversion=100000000`, next)
    expect(names()).toEqual([
      'myid',
      'zoo.cfg',
      'zoo.cfg.bak',
      'zoo.cfg.dynamic.100000000',
      'zoo.cfg.dynamic.next',
    ])
    expect(read('.bak')).toBe(before)
    expect(read('.dynamic.100000000')).toBe(MEMBERS)
    expect(read('.dynamic.next')).toBe(next)
    expect(read('')).toBe(
      `${before.slice(0, before.indexOf('server.1'))}dynamicConfigFile=${file}.dynamic.100000000\n`,
    )

    const { peer } = loadConfiguration(file, {})
    expect([peer.ensemble?.version, peer.reconfiguration?.next?.version]).toEqual([
      0x100000000n,
      0x100000007n,
    ])
    expect(peer.clientPort).toBe(2181)

    await files.write(next, null)
    expect(names()).not.toContain('zoo.cfg.dynamic.next')
    expect(loadConfiguration(file, {}).peer.reconfiguration?.next).toBeNull()
    expect(logs).toEqual([])
  })

  it('keep the addresses of a removed server, so that it can restart and rejoin', async () => {
    const { file, read } = folderWith(['clientPort=2182', ...MEMBERS.split('\n')])
    const files = new DynamicFiles(file, 2n, '127.0.0.1:2002:3002:participant', () => {})
    const others = [
      'server.1=127.0.0.1:2001:3001:participant',
      'server.3=127.0.0.1:2003:3003:participant',
    ].join('\n')
    await files.write(
      `${others}\nserver.2=127.0.0.1:2002:3002:participant;127.0.0.1:2199\nversion=200000001`,
      null,
    )
    await files.write(`${others}\nversion=200000002`, null)
    expect(read('')).not.toContain('clientPort')
    const { peer } = loadConfiguration(file, {})
    expect([...(peer.ensemble?.servers.keys() ?? [])]).toEqual([1n, 3n])
    expect([
      peer.myid,
      peer.clientPort,
      peer.reconfiguration?.own?.addresses[0]?.electionPort,
    ]).toEqual([2n, 2199, 3002])
  })

  it('a removed server is not listed as a participant, and logs a warning', async () => {
    const { file, read } = folderWith(['clientPort=2182', ...MEMBERS.split('\n')])
    const logged: string[] = []
    const own = '127.0.0.1:2002:3002:participant'
    const others = 'server.1=127.0.0.1:2001:3001\nserver.3=127.0.0.1:2003:3003'
    const files = new DynamicFiles(file, 2n, own, (_, message) => logged.push(message))
    await files.write(`${others}\nversion=200000002`, null)
    expect(read('.dynamic.200000002')).not.toMatch(/server\.2|participant/)
    const warning = expect.stringContaining('Server 2 is not a member of the ensemble')
    expect(logged).toEqual([warning])
    expect(loadConfiguration(file, {}).warnings).toContainEqual(warning)
    // Version 0.1.0 wrote the comment differently.
    fs.writeFileSync(`${file}.dynamic.200000002`, `#own server.2=${own}\n${others}`)
    expect(loadConfiguration(file, {}).peer.reconfiguration?.own?.id).toBe(2n)
  })

  it('work with a zoo.cfg in UTF-16, and keep keys that begin with clientPort', async () => {
    const { file, read } = folderWith([])
    const text =
      `${fs.readFileSync(file, 'utf8')}clientPort=2182\nclientPortAddress=127.0.0.1\n` +
      `clientPortListenBacklog=9\n${MEMBERS}`
    const saved = Buffer.from(`\uFEFF${text}`, 'utf16le')
    fs.writeFileSync(file, saved)
    const files = new DynamicFiles(
      file,
      2n,
      '127.0.0.1:2002:3002:participant;127.0.0.1:2182',
      () => {},
    )
    await files.write(`${MEMBERS};127.0.0.1:2182\nversion=100000000`, null)
    expect(fs.readFileSync(`${file}.bak`)).toEqual(saved)
    expect(read('')).not.toMatch(/clientPort(Address)?=/)
    const { peer, clientPortListenBacklog } = loadConfiguration(file, {})
    expect([peer.clientPort, clientPortListenBacklog, peer.ensemble?.servers.size]).toEqual([
      2182, 9, 2,
    ])
  })

  it('cause a logged error if they cannot be written', async () => {
    const logs: string[] = []
    const files = new DynamicFiles('/no/such/folder/zoo.cfg', 1n, 'a:1:2', (level, message) =>
      logs.push(`${level} ${message}`),
    )
    await files.write(`${MEMBERS}\nversion=1`, null)
    expect(logs.join()).toContain('error The new configuration cannot be saved')
  })
})

/**
 * Nothing escapes from a simulation, and nothing hangs it. Each connection here is aimed at a
 * listener of this file, on loopback.
 */
import { execFile } from 'node:child_process'
import { pbkdf2 } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { lookup, Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import fs from 'node:fs'
import { readFile } from 'node:fs/promises'
import http from 'node:http'
import net from 'node:net'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import tls from 'node:tls'
import { promisify } from 'node:util'
import { gzip, gzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { createClient, type ZooKeeper } from '../../src/index.ts'
import { type Connect, type Simulation, simulate, withEachFault } from '../../src/testing.ts'

const HOST = '127.0.0.1'
const alone = { servers: 1 }
const restart = { restart: true }
const inProgram = (code: () => unknown) =>
  simulate((sim) => sim.run('app', async () => [await code(), await sleep(10)]), alone)

describe('the real network', () => {
  const savedConnect = net.connect
  const [server, udpServer, oldUdp] = [
    net.createServer(),
    createSocket('udp4'),
    createSocket('udp4'),
  ]
  let old: net.Socket
  let [port, udpPort] = [0, 0]
  /** What has arrived: "connection" for each new connection, and all bytes. */
  let arrived: string[] = []

  beforeAll(async () => {
    server.on('connection', (socket) => {
      arrived.push('connection')
      socket.on('data', (bytes) => arrived.push(String(bytes))).on('error', () => {})
    })
    udpServer.on('message', (bytes) => arrived.push(String(bytes)))
    await once(server.listen(0, HOST), 'listening')
    await once(udpServer.bind(0, HOST), 'listening')
    await once(oldUdp.bind(0, HOST), 'listening')
    port = (server.address() as net.AddressInfo).port
    udpPort = udpServer.address().port
    old = net.connect(port, HOST)
    await vi.waitUntil(() => arrived.length > 0)
  })
  afterAll(() => {
    old.destroy()
    for (const one of [server, udpServer, oldUdp]) one.close()
  })

  /** Sends a mark on each path. What a program has sent before would arrive before these. */
  async function expectNothingArrived(): Promise<void> {
    net.connect(port, HOST).end('new')
    old.write('old')
    oldUdp.send('udp', udpPort, HOST)
    await vi.waitUntil(
      () => ['new', 'old', 'udp'].every((mark) => arrived.join().includes(mark)),
      20_000,
    )
    expect(arrived.toSorted()).toEqual(['connection', 'new', 'old', 'udp'])
  }

  const resolve = () => {
    const resolver = new Resolver({ tries: 1 })
    resolver.setServers([`${HOST}:${udpPort}`])
    return resolver.resolve4('name.invalid')
  }

  it.each<[string, string, () => unknown]>([
    ['net.connect', 'a connection to 127.0.0.1', () => net.connect(port, HOST).write('order')],
    ['a saved function', 'a connection to', () => savedConnect({ port, host: HOST }).end('order')],
    ['a new Socket', 'a connection to', () => new net.Socket().connect(port, HOST)],
    ['TLS', '', () => tls.connect(port, HOST)],
    ['HTTP', 'a connection to', () => http.get({ port, host: HOST, agent: false })],
    ['fetch', '', () => fetch(`http://${HOST}:${port}/`)],
    ['an older socket', 'opened before the simulation', () => old.write('query')],
    ['the end of an older socket', 'opened before the simulation', () => old.end('query')],
    ['an older UDP socket', 'UDP', () => oldUdp.send('metric', udpPort, HOST)],
    ['a DNS query', '', resolve],
    ['a lookup', 'DNS', () => lookup(HOST)],
    ['a listener', 'listening', () => net.createServer().listen(0, HOST)],
  ])('is refused to %s before a byte leaves', async (_, detail, code) => {
    arrived = []
    await expect(inProgram(code)).rejects.toThrow(
      new RegExp(`^app used the real network.*${detail}`),
    )
    await expectNothingArrived()
  })

  it('is also refused to a callback of real I/O that comes after the run', async () => {
    arrived = []
    let hasTried = false
    const late = async () => {
      for (let i = 0; i < 20; i++) await readFile('package.json')
      net.connect(port, HOST).write('order')
      hasTried = true
    }
    await expect(inProgram(late)).rejects.toThrow('the file system')
    await vi.waitUntil(() => hasTried, 20_000)
    await expectNothingArrived()
  })

  it('has no host with the name of a simulated server', async () => {
    const names = await simulate(async (sim) => [sim.connectString, sim.server(2).address])
    expect(names).toEqual(['s1.invalid:2181,s2.invalid:2181,s3.invalid:2181', 's2.invalid:2181'])
  })
})

describe('ordinary code', () => {
  const lost = () => {
    throw new Error('lost')
  }

  it.each<[RegExp, () => unknown]>([
    [/app used the file system .*containment.slow.test.ts/, () => readFile('package.json')],
    [/app used the real network/, () => createSocket('udp4').close()],
    [/crypto or zlib/, () => promisify(gzip)('x')],
    [/crypto or zlib/, () => promisify(pbkdf2)('a', 'b', 1, 8, 'sha1')],
    [/crypto or zlib/, () => crypto.subtle.digest('SHA-256', new Uint8Array(9))],
    [/lost/, () => void Promise.reject(new Error('lost'))],
    [/lost/, () => setTimeout(lost, 1)],
    [/lost/, () => setImmediate(lost)],
    [/lost/, () => queueMicrotask(lost)],
    [/lost/, () => process.nextTick(lost)],
  ])('fails the run with %s', async (message, code) => {
    await expect(inProgram(code)).rejects.toThrow(message)
  })

  it('fails the run with a rejection in its last step', async () => {
    const program = async () => void Promise.reject(new Error('lost'))
    await expect(simulate((sim) => sim.run('app', program), alone)).rejects.toThrow('lost')
    await expect(simulate(program, alone)).rejects.toThrow('lost')
  })

  it('cannot start a child process', async () => {
    const folder = fs.mkdtempSync(path.join(tmpdir(), 'zk-child-'))
    const touch = (name: string) =>
      execFile(process.execPath, ['--eval', `fs.writeFileSync('${name}', '')`], { cwd: folder })
    let child: ReturnType<typeof touch> | undefined
    const start = () => {
      child = touch('simulated')
    }
    await expect(inProgram(start)).rejects.toThrow('a child process')
    await once(touch('real'), 'close')
    expect([child!.pid, fs.readdirSync(folder)]).toEqual([undefined, ['real']])
    fs.rmSync(folder, { recursive: true })
  })

  it('may use the synchronous functions of zlib', () => inProgram(() => gzipSync('x')))

  it('may print with fs.write, as pino does, and no time passes', () =>
    simulate(async (sim) => {
      const begun = sim.now
      expect(await promisify(fs.write)(1, '\n')).toEqual({ bytesWritten: 1, buffer: '\n' })
      await promisify(fs.writev)(2, [Buffer.from('\n')])
      expect(sim.now).toBe(begun)
    }, alone))
})

describe('process.exit', () => {
  const exiting = (codes: number[], options?: typeof restart) => async (sim: Simulation) => {
    const seen: string[] = []
    const program = async (connect: Connect) => {
      await connect().exists('/')
      setTimeout(() => seen.push('a timer'), 10)
      seen.push('a start')
      if (codes.length > 0) process.exit(codes.shift())
      seen.push('the next line')
    }
    const result = await sim.run('app', program, options)
    await sim.sleep(1000)
    return [result, sim.process('app').isRunning, ...seen]
  }

  it('ends only its program, and a supervisor restarts it until the code is 0', async () => {
    expect(await simulate(exiting([0]), alone)).toEqual([undefined, false, 'a start'])
    expect(await simulate(exiting([1, 2, 0], restart), alone)).toEqual([
      undefined,
      false,
      ...Array(3).fill('a start'),
    ])
  })

  it.each([
    [1, 'the second start'],
    [0, undefined],
  ])('with the code %i is not a return, even if the program catches it', async (code, result) => {
    let starts = 0
    const main = async () => (++starts === 1 ? process.exit(code) : 'the second start')
    const script = (sim: Simulation) => sim.run('app', () => main().catch(() => 'caught'), restart)
    expect(await simulate(script, alone)).toBe(result)
  })

  it('is simulated although the test runner has replaced it since an earlier run began', async () => {
    const { exit } = process
    const earlier = simulate((sim) => sim.sleep(1), alone)
    process.exit = () => expect.fail('the real process would have ended')
    try {
      await simulate((sim) => sim.run('app', async () => process.exit(0)), alone)
    } finally {
      await earlier
      process.exit = exit
    }
  })

  it('fails the run with another code, in a crash loop, and in the script', async () => {
    await expect(simulate(exiting([3]), alone)).rejects.toThrow(
      /^app ended with process.exit\(3\), at .*containment/,
    )
    const crashLoop = exiting(Array(99).fill(1), restart)
    await expect(simulate(crashLoop, { ...alone, timeLimit: 2000 })).rejects.toThrow(
      /app has ended \d+ times, last with process.exit\(1\)/,
    )
    await expect(simulate(async () => process.exit(), alone)).rejects.toThrow('the script called')
  })
})

describe("a program's listener on the process", () => {
  it.each(['SIGTERM', 'uncaughtException', 'unhandledRejection'])(
    'for %s ends with its run',
    async (event) => {
      const before = process.listenerCount(event)
      await inProgram(() => process.on(event, () => {}).once(event, () => {}))
      expect(process.listenerCount(event)).toBe(before)
    },
  )

  it('gets a signal that the script emits', () =>
    simulate(async (sim) => {
      const signalled = sim.run('app', () => once(process, 'SIGHUP'))
      await sim.sleep(1)
      process.emit('SIGHUP', 'SIGHUP')
      expect(await signalled).toEqual(['SIGHUP'])
    }, alone))

  it('does not keep Ctrl-C from ending the real process', async () => {
    const program = `
      import { simulate } from './src/testing.ts'
      await simulate((sim) => sim.run('app', async (connect) => {
        process.on('SIGINT', () => process.exit())
        process.kill(process.pid, 'SIGINT')
        await connect().exists('/')
      }))`
    const args = ['--import', 'tsx', '--input-type=module', '--eval', program]
    const ending = process.platform === 'win32' ? [1, null] : [null, 'SIGINT']
    expect(await once(execFile(process.execPath, args), 'close')).toEqual(ending)
  })
})

describe('an endless loop', () => {
  const afterExpiry = (code: (zk: ZooKeeper) => Promise<unknown>) => (sim: Simulation) =>
    sim.run('app', async (connect) => {
      const zk = connect()
      await zk.exists('/')
      await sim.expireSession(zk.state().sessionId)
      await sleep(3000)
      return code(zk)
    })

  it('around a request fails the run with the error that it ignores', async () => {
    const retry = afterExpiry(async (zk) => {
      for (;;) await zk.exists('/a').catch(() => {})
    })
    await expect(simulate(retry, alone)).rejects.toThrow(
      /^app repeats exists \/a for ever, at .*containment.*Session expired/,
    )
  })

  it('is not a large batch that fails at once', async () => {
    const batch = afterExpiry((zk) =>
      Promise.allSettled(Array.from({ length: 11_000 }, () => zk.exists('/a'))),
    )
    expect(await simulate(batch, alone)).toHaveLength(11_000)
  })

  it('is not a poll that sleeps between its rejected requests', async () => {
    const poll = afterExpiry(async (zk) => {
      for (let i = 0; i < 10_100; i++) await zk.exists('/a').catch(() => sleep(1))
      return 'done'
    })
    expect(await simulate(poll, alone)).toBe('done')
  })

  it('is not a long loop of promises that awaits a timer now and then', () =>
    inProgram(async () => {
      for (let i = 1; i <= 600_000; i++) await (i % 100_000 === 0 ? sleep(1) : Promise.resolve())
    }))

  const tick = () => process.nextTick(tick)
  const spin = async () => {
    for (;;) await Promise.resolve()
  }
  it.each([spin, tick])('of microtasks fails the run: %o', async (loop) => {
    await expect(inProgram(loop)).rejects.toThrow(/^app loops for ever, at .*containment/)
  })
})

it('a client that a module keeps is named as the cause, and no repeat is offered', async () => {
  let zk: ZooKeeper | undefined
  const script = (sim: Simulation) =>
    sim.run('app', () => {
      zk ??= createClient(sim.connectString)
      return zk.exists('/')
    })
  const { message } = await withEachFault(script, { ...alone, timeLimit: 3000 }).catch((e) => e)
  expect(message).toContain('keeps state from one run to the next, such as a client')
  expect(message).not.toContain('repeat:')
})

/** Follows the section "On your own servers" of a chapter, step by step, on real processes. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { root } from '../../tools/root.ts'
import { until } from '../../tools/servers.ts'
import { tempFolder } from '../../tools/temp-folder.ts'

/** Node's arguments for each program. No shell is behind a terminal, so none can run a `kill`. */
const PROGRAMS = new Map([
  ['npm start', ['--import', 'tsx', 'src/cli/start.ts']],
  ['npm run learn', ['--import', 'tsx', 'scripts/learn.ts']],
  ['npx tsx', ['--import', 'tsx']],
  ['npx zk', ['bin/zk.js']],
  ['npx zk-log', ['bin/zk-log.js']],
])

/** `npm start` skips the ports that are taken. */
const FIRST_PORT = '23300'

interface Terminal {
  readonly child: ChildProcessWithoutNullStreams
  readonly closed: Promise<unknown>
  output: string
  /** The length of the output when the current step began. */
  stepBegan: number
}

export class Reader implements AsyncDisposable {
  readonly section: string
  readonly steps: string[]
  private step = ''
  private readonly terminals = new Map<string, Terminal>()
  private readonly data = tempFolder('zk-own-servers-')

  constructor(chapter: string) {
    const page = readFileSync(join(root, `chapters/${chapter}.md`), 'utf8')
    this.section = page.split('## On your own servers')[1]!.split('\n## ')[0]!
    this.steps = this.section.match(/^\d+\. .+/gm)!
  }

  /** Types the command of this step, as the page has it. */
  async follow(number: number) {
    this.step = this.steps[number - 1]!
    const [, name = '', command = ''] = /([A-D]): `(.+?)`/.exec(this.step)!
    for (const terminal of this.terminals.values()) terminal.stepBegan = terminal.output.length

    const terminal = this.terminals.get(name)
    if (command === 'Ctrl-C') this.signal(name, 'SIGINT')
    else if (!/^np[mx] /.test(command)) terminal!.child.stdin.write(`${command}\n`)
    else {
      await terminal?.closed
      this.terminals.set(name, open(this.argumentsOf(command)))
    }
  }

  signal(name: string, signal: NodeJS.Signals) {
    this.terminals.get(name)!.child.kill(signal)
  }

  /** Waits for words that the current step promises, and returns what the step has printed. */
  sees(name: string, words: string) {
    expect(this.step).toContain(`\`${words}\``)
    return this.waitsFor(name, words)
  }

  waitsFor(name: string, words: string) {
    const terminal = this.terminals.get(name)!
    const printed = () => terminal.output.slice(terminal.stepBegan)
    return until(
      `${words} in step ${this.step}`,
      () => printed().includes(words) && printed(),
      printed,
    )
  }

  /** Waits until the program in this terminal has ended, and returns its output. */
  async outputOf(name: string) {
    const terminal = this.terminals.get(name)!
    await terminal.closed
    return terminal.output
  }

  /** Waits until the table of `npm start` shows this role for the server. */
  seesRole(sid: number, role: string) {
    const line = () => this.lineOf(sid)
    return until(`s${sid} is ${role} in step ${this.step}`, () => line().includes(role), line)
  }

  /** Waits until all running servers serve. */
  settles() {
    return this.waitsFor('A', '\nserving ')
  }

  fileAt(path: string) {
    return readFileSync(this.localized(path), 'utf8')
  }

  async [Symbol.asyncDispose]() {
    for (const { child, closed } of this.terminals.values()) {
      child.kill()
      // A frozen program ends only when it runs again.
      child.kill('SIGCONT')
      await closed
    }
    rmSync(this.data, { recursive: true, force: true })
  }

  private argumentsOf(command: string) {
    const [program, entry] = [...PROGRAMS].find(([name]) => command.startsWith(`${name} `))!
    const words = command.slice(program.length).trim().replaceAll('"', '').split(' ')
    const args = words.filter((word) => word !== '--').map((word) => this.localized(word))

    const startsServers = program.startsWith('npm ')
    if (startsServers) args.push('--data', this.data, '--port', FIRST_PORT)
    return [...entry, ...args]
  }

  /** The test has its own ports and its own folder. */
  private localized(word: string) {
    return word
      .replace(/^data(?=\/)/, () => this.data)
      .replace(/127\.0\.0\.1:218(\d)/g, (_, sid) => this.lineOf(Number(sid)).split(' ')[2]!)
  }

  private lineOf(sid: number) {
    const lines = this.terminals.get('A')!.output.split('\n')
    return lines.findLast((line) => line.startsWith(`server ${sid} 127`)) ?? ''
  }
}

function open(args: string[]): Terminal {
  const child = spawn(process.execPath, args, { cwd: root })
  const terminal = { child, closed: once(child, 'close'), output: '', stepBegan: 0 }
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => {
      terminal.output += text
    })
  }
  return terminal
}

/** The output of `npm start`: a table that is redrawn in a terminal, or plain lines in a pipe. */
import fs from 'node:fs'
import type { LocalCluster } from './ensemble.ts'
import { isServing } from './observe.ts'
import { type Paint, picture, type Row, runningAddresses, taken } from './table.ts'

export interface Display {
  open(): void
  /** Shows the result of the latest poll. */
  show(rows: readonly Row[]): void
  /** Shows a command that is not complete yet. */
  echo(typed: string): void
  /** Shows the result of a command. */
  say(message: string): void
  /** Shows the address of the ensemble's web page. */
  offer(page: string): void
  close(): void
}

/** ANSI escape sequences. `OPEN` switches to the alternate screen and hides the cursor. */
const OPEN = '\x1b[?1049h\x1b[?25l'
const CLOSE = '\x1b[?25h\x1b[?1049l'
const HOME = '\x1b[H'
const CLEAR_LINE = '\x1b[K'
const CLEAR_BELOW = '\x1b[J'

/** For a terminal: redraws the whole screen whenever something changes. */
export class Screen implements Display {
  private readonly ensemble: LocalCluster
  private readonly paint: Paint
  private rows: readonly Row[] = []
  private typed = ''
  private message = ''
  private page: string | null = null
  /** Restores the terminal. Must run only once: a second time would hide later output. */
  private readonly leave = (): void => void process.stdout.write(CLOSE)

  constructor(ensemble: LocalCluster, paint: Paint) {
    this.ensemble = ensemble
    this.paint = paint
  }

  open(): void {
    process.stdout.write(OPEN)
    process.once('exit', this.leave)
    process.stdout.on('resize', () => this.draw())
  }

  show(rows: readonly Row[]): void {
    for (const failure of newFailures(this.ensemble, this.rows, rows)) this.message = failure
    this.rows = rows
    this.draw()
  }

  echo(typed: string): void {
    this.typed = typed
    this.draw()
  }

  say(message: string): void {
    this.message = message
    this.draw()
  }

  offer(page: string): void {
    this.page = page
    this.draw()
  }

  close(): void {
    process.off('exit', this.leave)
    this.leave()
  }

  private draw(): void {
    const { folder, connectString, takenPorts } = this.ensemble
    const lines = picture(
      this.rows,
      {
        folder,
        connectString,
        takenPorts,
        page: this.page,
        typed: this.typed,
        message: this.message,
      },
      this.paint,
      process.stdout.rows,
    )
    process.stdout.write(
      `${HOME}${lines.map((line) => `${line}${CLEAR_LINE}`).join('\r\n')}${CLEAR_BELOW}`,
    )
  }
}

/** For a pipe or a file: prints one line for each change. */
export class Lines implements Display {
  private readonly ensemble: LocalCluster
  private rows: readonly Row[] = []
  /** The addresses that were last printed as serving; null while some server is not ready. */
  private serving: string | null = null

  constructor(ensemble: LocalCluster) {
    this.ensemble = ensemble
  }

  open(): void {
    const { members, folder, takenPorts } = this.ensemble
    const servers = members.length === 1 ? 'a server' : `${members.length} servers`
    console.log(`starting ${servers}, data in ${folder}`)
    const ports = members.map(({ clientPort }) => clientPort).join(', ')
    if (takenPorts.length > 0) console.log(`${taken(takenPorts)}: clients are served on ${ports}`)
  }

  show(rows: readonly Row[]): void {
    for (const failure of newFailures(this.ensemble, this.rows, rows)) console.log(failure)
    rows.forEach((row, i) => {
      const text = formatRow(row)
      const before = this.rows[i]
      if (before === undefined || text !== formatRow(before)) console.log(text)
    })
    this.rows = rows
    const serving = isServing(rows)
      ? runningAddresses(this.ensemble.connectString, rows).join(',')
      : null
    if (serving !== this.serving)
      console.log(serving === null ? 'not serving everywhere' : `serving ${serving}`)
    this.serving = serving
  }

  echo(): void {}

  say(message: string): void {
    console.log(message)
  }

  offer(page: string): void {
    console.log(`see and change it in a browser: ${page}`)
  }

  close(): void {}
}

function formatRow({ sid, isJava, address, pid, role, epoch }: Row): string {
  return [
    `server ${sid}${isJava ? ' (Java)' : ''}`,
    address,
    ...(pid === null ? [] : [`pid ${pid}`]),
    role,
    ...(epoch === null ? [] : [`epoch ${epoch}`]),
  ].join(' ')
}

/**
 * The servers that have ended by themselves since the last look, each with the last line of its
 * log, or with the place of the log.
 */
function newFailures(
  ensemble: LocalCluster,
  before: readonly Row[],
  now: readonly Row[],
): string[] {
  return ensemble.members.flatMap((member, i) => {
    if (now[i]?.role !== 'failed' || before[i]?.role === 'failed') return []
    // Java's last line only says that it ends; the reason stands above many lines of a stack.
    if (member.isJava) return [`server ${member.sid} has ended by itself: see ${member.log}`]
    const lastLine = fs.readFileSync(member.log, 'utf8').trimEnd().split('\n').at(-1)
    return [`server ${member.sid} has ended by itself: ${lastLine}`]
  })
}

/** Where `npm start` shows its ensemble: a terminal that is redrawn, or plain lines. */
import fs from 'node:fs'
import type { LocalCluster } from './ensemble.ts'
import { isServing } from './observe.ts'
import { type Paint, picture, type Row, runningAddresses, taken } from './table.ts'

export interface Display {
  open(): void
  /** The servers, asked anew. */
  show(rows: readonly Row[]): void
  /** What was typed and is not a whole command yet. */
  echo(typed: string): void
  /** What was done. */
  say(message: string): void
  /** The page that shows the ensemble in a browser is ready. */
  offer(page: string): void
  close(): void
}

/** Control sequences: the alternate screen without cursor, the upper left corner, the rest of a line, the rest of the screen. */
const OPEN = '\x1b[?1049h\x1b[?25l'
const CLOSE = '\x1b[?25h\x1b[?1049l'
const HOME = '\x1b[H'
const CLEAR_LINE = '\x1b[K'
const CLEAR_BELOW = '\x1b[J'

/** A terminal: the whole picture is drawn again whenever something changes. */
export class Screen implements Display {
  readonly #ensemble: LocalCluster
  readonly #paint: Paint
  #rows: readonly Row[] = []
  #typed = ''
  #message = ''
  #page: string | null = null
  /** Whatever ends us, the terminal must be usable afterwards. Twice would hide what was printed in between. */
  readonly #leave = (): void => void process.stdout.write(CLOSE)

  constructor(ensemble: LocalCluster, paint: Paint) {
    this.#ensemble = ensemble
    this.#paint = paint
  }

  open(): void {
    process.stdout.write(OPEN)
    process.once('exit', this.#leave)
    process.stdout.on('resize', () => this.#draw())
  }

  show(rows: readonly Row[]): void {
    for (const failure of newFailures(this.#ensemble, this.#rows, rows)) this.#message = failure
    this.#rows = rows
    this.#draw()
  }

  echo(typed: string): void {
    this.#typed = typed
    this.#draw()
  }

  say(message: string): void {
    this.#message = message
    this.#draw()
  }

  offer(page: string): void {
    this.#page = page
    this.#draw()
  }

  close(): void {
    process.off('exit', this.#leave)
    this.#leave()
  }

  #draw(): void {
    const { folder, connectString, takenPorts } = this.#ensemble
    const lines = picture(
      this.#rows,
      {
        folder,
        connectString,
        takenPorts,
        page: this.#page,
        typed: this.#typed,
        message: this.#message,
      },
      this.#paint,
      process.stdout.rows,
    )
    process.stdout.write(
      `${HOME}${lines.map((line) => `${line}${CLEAR_LINE}`).join('\r\n')}${CLEAR_BELOW}`,
    )
  }
}

/** A pipe or a file: one line for each change. */
export class Lines implements Display {
  readonly #ensemble: LocalCluster
  #rows: readonly Row[] = []
  /** Where clients are served, as it was told last; null: not everywhere. */
  #serving: string | null = null

  constructor(ensemble: LocalCluster) {
    this.#ensemble = ensemble
  }

  open(): void {
    const { members, folder, takenPorts } = this.#ensemble
    console.log(
      `starting ${members.length === 1 ? 'a server' : `${members.length} servers`}, data in ${folder}`,
    )
    if (takenPorts.length > 0)
      console.log(
        `${taken(takenPorts)}: clients are served on ${members.map(({ clientPort }) => clientPort).join(', ')}`,
      )
  }

  show(rows: readonly Row[]): void {
    for (const failure of newFailures(this.#ensemble, this.#rows, rows)) console.log(failure)
    rows.forEach((row, i) => {
      const text = inWords(row)
      const before = this.#rows[i]
      if (before === undefined || text !== inWords(before)) console.log(text)
    })
    this.#rows = rows
    const serving = isServing(rows)
      ? runningAddresses(this.#ensemble.connectString, rows).join(',')
      : null
    if (serving !== this.#serving)
      console.log(serving === null ? 'not serving everywhere' : `serving ${serving}`)
    this.#serving = serving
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

function inWords({ sid, isJava, address, pid, role, epoch }: Row): string {
  return [
    `server ${sid}${isJava ? ' (Java)' : ''}`,
    address,
    ...(pid === null ? [] : [`pid ${pid}`]),
    role,
    ...(epoch === null ? [] : [`epoch ${epoch}`]),
  ].join(' ')
}

/** The servers that have ended by themselves since the last look, each with the last line of its log, or with the place of the log. */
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

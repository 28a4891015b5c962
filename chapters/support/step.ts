/**
 * A story event by event, forwards and back. The trace already holds the whole run, so going back
 * only means showing less of it. In a terminal the reader presses single keys. Elsewhere each line
 * of the input is one key, and only new events are printed.
 */
import { createInterface } from 'node:readline'
import { WIDTH } from './render.ts'

/** One event: its lines, the titles of its columns, and what is on the disks after it. */
export interface Frame {
  readonly titles: string
  readonly lines: readonly string[]
  readonly disks: readonly string[]
}

const DISKS = '── on the disks; (in brackets): written, but not safe yet '
const HELP = 'n, space, Enter: next · b, p: back · g: first · G: last · h: help · q: quit'
/** Shorter versions for the status line, from the widest to the narrowest. */
const KEYS_IN_SHORT = [
  'n next · b back · g first · G last · h help · q quit',
  'n next · b back · h help · q quit',
  'h help · q quit',
]
/** The full help, with every key. */
const HELP_SCREEN = [
  '',
  '  n  space  Enter  →  ↓  PgDn    the next event',
  '  b  p  Backspace  ←  ↑  PgUp    one event back',
  '  g  Home                        the first event',
  '  G  End                         the last event',
  '  h  ?                           this help',
  '  q  Esc  Ctrl-C                 quit',
]

type Move = 'next' | 'back' | 'first' | 'last' | 'help' | 'quit'

const KEYS_BY_MOVE: Readonly<Record<Move, readonly string[]>> = {
  next: ['n', ' ', '', '\r', '\n', '\u001b[B', '\u001b[C', '\u001b[6~'],
  back: ['b', 'p', '\u007f', '\b', '\u001b[A', '\u001b[D', '\u001b[5~'],
  first: ['g', '\u001b[H', '\u001bOH', '\u001b[1~'],
  last: ['G', '\u001b[F', '\u001bOF', '\u001b[4~'],
  help: ['h', '?'],
  quit: ['q', '\u0003', '\u0004', '\u001b'],
}

function moveOf(key: string): Move | undefined {
  return (Object.keys(KEYS_BY_MOVE) as Move[]).find((move) => KEYS_BY_MOVE[move].includes(key))
}

const ESCAPE = '\u001b'
/** What a terminal sends for one key: an arrow is three characters, and Page Up four. */
const ONE_KEY = new RegExp(`${ESCAPE}\\[[\\d;]*[A-Za-z~]|${ESCAPE}O[A-Z]|.`, 'gsu')

/**
 * The single keys in what a terminal sends at once: keys that are pressed quickly arrive together.
 */
export function keysOf(typed: string): string[] {
  return typed.match(ONE_KEY) ?? []
}

/** Lets the reader step through a story until they quit. `render` renders it for a given width. */
export function stepThrough(render: (width: number) => readonly Frame[]): Promise<void> {
  return process.stdin.isTTY && process.stdout.isTTY
    ? onScreen(new Steps(render))
    : byLines(new Steps(render))
}

/** A story and the current position in it. */
class Steps {
  /** The last event that is shown, counted from 0. */
  at = 0
  private readonly render: (width: number) => readonly Frame[]
  private frames: readonly Frame[]
  private width = WIDTH

  constructor(render: (width: number) => readonly Frame[]) {
    this.render = render
    this.frames = render(WIDTH)
  }

  /** Renders the story again for another width. */
  layOut(width: number): void {
    if (width === this.width) return
    this.width = width
    this.frames = this.render(width)
  }

  get frame(): Frame {
    return this.frames[this.at]!
  }

  get place(): string {
    return `event ${this.at + 1} of ${this.frames.length}`
  }

  go(move: Move): void {
    const last = this.frames.length - 1
    const targets: Partial<Record<Move, number>> = {
      next: this.at + 1,
      back: this.at - 1,
      first: 0,
      last,
    }
    this.at = Math.max(0, Math.min(targets[move] ?? this.at, last))
  }

  /** The story up to this event, which is bold. */
  untilNow(): string[] {
    const bold = (line: string) =>
      `\u001b[1m${line.replaceAll('\u001b[0m', '\u001b[0m\u001b[1m')}\u001b[0m`
    return [
      ...this.frames.slice(0, this.at).flatMap(({ lines }) => lines),
      ...this.frame.lines.map(bold),
    ]
  }
}

/**
 * One key on each line. Prints each event that the reader reaches; after a step back or a jump, its
 * number comes first.
 */
async function byLines(steps: Steps): Promise<void> {
  const show = () => console.log(steps.frame.lines.join('\n'))
  show()
  for await (const line of createInterface({ input: process.stdin })) {
    const move = moveOf(line.trim())
    if (move === 'quit') return
    if (move === undefined || move === 'help') {
      console.log(HELP)
      continue
    }
    const before = steps.at
    steps.go(move)
    if (steps.at === before) console.log(`(${steps.place})`)
    else {
      if (steps.at !== before + 1) console.log(`(${steps.place})`)
      show()
    }
  }
}

/**
 * The whole screen: the names of the servers, the story up to the event, which is bold, the disks,
 * and a line with the keys.
 */
function onScreen(steps: Steps): Promise<void> {
  const { stdin, stdout } = process
  let key: string | null = null
  const draw = () => {
    // Some terminals do not say how large they are: then both are 0.
    const columns = stdout.columns || WIDTH
    const rows = stdout.rows || 24
    steps.layOut(Math.min(columns, WIDTH))

    const { titles, disks } = steps.frame
    const below = disks.length === 0 ? [] : [DISKS.padEnd(WIDTH, '─'), ...disks]
    const room = Math.max(1, rows - 2 - (rows > 2 * below.length + 2 ? below.length : 0))
    const story = key === 'help' ? HELP_SCREEN : steps.untilNow().slice(-room)
    const blank = Array.from({ length: room - Math.min(room, story.length) }, () => '')
    const page = [`\u001b[4m${titles}\u001b[0m`, ...story, ...blank, ...below].slice(0, rows - 1)

    const status = ` ${steps.place} `
    const keys =
      key === null || key === 'help'
        ? keysIn(columns - status.length)
        : `"${key}" does nothing here · h help`

    const lines = page.map((line) => clipped(line, columns))
    const statusLine = clipped(`\u001b[7m${status}\u001b[0m ${keys}`, columns)
    stdout.write(`\u001b[H\u001b[2J${lines.join('\r\n')}\u001b[${rows};1H${statusLine}`)
  }
  return new Promise((resolve) => {
    const onKeys = (typed: string) => {
      for (const pressed of keysOf(typed)) {
        const move = moveOf(pressed)
        if (move === 'quit') return end()
        if (move === undefined) {
          key = nameOf(pressed)
        } else {
          key = move === 'help' ? 'help' : null
          steps.go(move)
        }
      }
      draw()
    }

    const end = () => {
      stdin.off('data', onKeys).setRawMode(false).pause()
      stdout.off('resize', draw)
      stdout.write('\u001b[?25h\u001b[?1049l')
      resolve()
    }

    stdout.write('\u001b[?1049h\u001b[?25l')
    stdin.setRawMode(true).setEncoding('utf8').on('data', onKeys).resume()
    stdout.on('resize', draw)
    draw()
  })
}

/** The keys that fit into this many columns, the most important ones first. */
function keysIn(room: number): string {
  return KEYS_IN_SHORT.find((keys) => keys.length < room) ?? ''
}

/** The key's character, or "this key" if the character is invisible. */
function nameOf(key: string): string {
  return /^[^\p{C}\p{Z}]$/u.test(key) ? key : 'this key'
}

/** Clips a line to this many columns. Colour codes take no room, and are all kept. */
export function clipped(line: string, columns: number): string {
  let room = columns
  const parts = line.match(new RegExp(`${ESCAPE}\\[[\\d;]*m|.`, 'gsu')) ?? []
  return parts.filter((part) => part.startsWith(ESCAPE) || room-- > 0).join('')
}

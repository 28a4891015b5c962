/**
 * SVG pictures in one style for the whole course: boxes, arrows and text, with a light and a dark
 * palette.
 */

/** `one` and `two` are neutral colours; `faint` is grey; `gone` is struck out. */
export type Tone = 'plain' | 'one' | 'two' | 'good' | 'bad' | 'faint' | 'gone'

const STYLE = `
  :root { --ink: #1f2328; --faint: #6e7781; --paper: #ffffff; --line: #8c959f;
    --one: #0969da; --two: #9a4a00; --good: #1a7f37; --bad: #cf222e }
  @media (prefers-color-scheme: dark) {
    :root { --ink: #e6edf3; --faint: #9198a1; --paper: #0d1117; --line: #6e7681;
      --one: #58a6ff; --two: #f0a35e; --good: #56d364; --bad: #ff7b72 }
  }
  .paper { fill: var(--paper) }
  text { font: 14px system-ui, -apple-system, "Segoe UI", "DejaVu Sans", sans-serif;
    fill: var(--ink) }
  .title { font-weight: 600 }
  .small { font-size: 12px }
  .shape { fill: var(--tone); fill-opacity: .13; stroke: var(--tone); stroke-width: 1.5 }
  .wire { fill: none; stroke: var(--tone); stroke-width: 1.5 }
  .dashed { stroke-dasharray: 5 4 }
  .tip { fill: var(--tone) }
  .plain { --tone: var(--line) } .one { --tone: var(--one) }
  .two { --tone: var(--two) } .good { --tone: var(--good) }
  .bad, .gone { --tone: var(--bad) } .faint { --tone: var(--line) }
  text.one, text.two, text.good, text.bad, text.gone { fill: var(--tone) }
  text.faint { fill: var(--faint) }
  text.gone { text-decoration: line-through }`

export interface TextStyle {
  readonly tone?: Tone
  /** The horizontal alignment; `middle` by default. */
  readonly anchor?: 'start' | 'middle' | 'end'
  readonly size?: 'title' | 'small'
}

export class Picture {
  private readonly parts: string[] = []
  private readonly width: number
  private readonly height: number
  private readonly title: string

  /** @param title what the picture shows, for readers who cannot see it */
  constructor(width: number, height: number, title: string) {
    this.width = width
    this.height = height
    this.title = title
  }

  text(
    x: number,
    y: number,
    text: string,
    { tone = 'plain', anchor = 'middle', size }: TextStyle = {},
  ): this {
    return this.add(
      `<text x="${x}" y="${y}" text-anchor="${anchor}" ` +
        `class="${tone}${size ? ` ${size}` : ''}">${escaped(text)}</text>`,
    )
  }

  /** A box with a word in its middle. */
  box(
    x: number,
    y: number,
    width: number,
    height: number,
    text = '',
    tone: Tone = 'plain',
    size?: TextStyle['size'],
  ): this {
    this.add(
      `<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="6" class="shape ${tone}"/>`,
    )
    return text === ''
      ? this
      : this.text(x + width / 2, y + height / 2 + 5, text, { tone, ...(size ? { size } : {}) })
  }

  circle(x: number, y: number, radius: number, text = '', tone: Tone = 'plain'): this {
    this.add(`<circle cx="${x}" cy="${y}" r="${radius}" class="shape ${tone}"/>`)
    return text === '' ? this : this.text(x, y + 5, text, { tone })
  }

  line(
    points: readonly (readonly [x: number, y: number])[],
    tone: Tone = 'plain',
    dashed = false,
  ): this {
    const path = points
      .map(([x, y], i) => `${i === 0 ? 'M' : 'L'}${round(x)} ${round(y)}`)
      .join(' ')
    return this.add(`<path d="${path}" class="wire ${tone}${dashed ? ' dashed' : ''}"/>`)
  }

  /** A line with a tip at its end. */
  arrow(
    points: readonly (readonly [x: number, y: number])[],
    tone: Tone = 'plain',
    dashed = false,
  ): this {
    this.line(points, tone, dashed)

    const [[ax, ay], [bx, by]] = points.slice(-2) as [[number, number], [number, number]]
    const angle = Math.atan2(by - ay, bx - ax)
    const corner = (turn: number) =>
      `${round(bx - 9 * Math.cos(angle + turn))} ${round(by - 9 * Math.sin(angle + turn))}`
    return this.add(
      `<path d="M${round(bx)} ${round(by)} L${corner(0.4)} L${corner(-0.4)} Z" ` +
        `class="tip ${tone}"/>`,
    )
  }

  /** The SVG file, whose description names its source. */
  svg(from: string): string {
    const { width, height, title, parts } = this
    return [
      `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" ` +
        `width="${width}" height="${height}" role="img">`,
      `<title>${escaped(title)}</title>`,
      `<desc>from ${escaped(from)}</desc>`,
      `<style>${STYLE}\n</style>`,
      `<rect width="${width}" height="${height}" rx="10" class="paper"/>`,
      ...parts,
      '</svg>\n',
    ].join('\n')
  }

  private add(part: string): this {
    this.parts.push(part)
    return this
  }
}

function escaped(text: string): string {
  return text.replace(/&/g, '&amp;').replace(/</g, '&lt;').replace(/>/g, '&gt;')
}

function round(value: number): number {
  return Math.round(value * 10) / 10
}

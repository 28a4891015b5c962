/** Prints messages for the learner. In a terminal, long lines are wrapped with a hanging indent. */
/** A mark, or a title and the blanks after it. */
const HEAD = /^ *(?:[✔✗·▸○] |[\w ]+? {2,})?/

export function say(lines: readonly string[]): void {
  const { columns } = process.stdout
  console.log(
    (columns === undefined ? lines : lines.flatMap((line) => fitted(line, columns))).join('\n'),
  )
}

/** Wraps a line at `columns`. Commands are not wrapped, so that they can be copied. */
export function fitted(line: string, columns: number): string[] {
  if (line.length <= columns || line.includes('npm run ')) return [line]
  const head = HEAD.exec(line)?.[0] ?? ''
  const parts: string[] = []
  for (const word of line.slice(head.length).split(' ')) {
    const longer = `${parts.at(-1)} ${word}`
    if (parts.length > 0 && head.length + longer.length <= columns) parts[parts.length - 1] = longer
    else parts.push(word)
  }
  return parts.map((part, i) => `${i === 0 ? head : ' '.repeat(head.length)}${part}`)
}

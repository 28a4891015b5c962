/** Splits a shell script into commands, and expands their words. It runs nothing. */
import type { Environment } from './system-properties.ts'

/** A placeholder for text that only a real shell can compute, such as `$(hostname)`. */
export const UNKNOWN = '\0'

export interface Command {
  /** The line on which it begins. */
  readonly line: number
  /** Without quotes, and with the values of variables filled in. */
  readonly words: readonly string[]
  /** True inside `if`, a loop or a function, and after `&&` or `||`: it might not run. */
  readonly isConditional: boolean
  /** True if a quote or bracket is never closed. */
  readonly isMalformed: boolean
}

const BLOCK_START = /^(if|case|for|while|until|\{)$/
const BLOCK_END = /^(fi|esac|done|\})$/
/** Keywords that a command may follow directly. */
const PREFIX = /^(if|while|until|\{|then|else|elif|do|!)$/
/** After these commands in a block, the rest of the file might not run. */
const EARLY_END = /^(return|exit)$/

export class ShellReader {
  private readonly text: string
  private readonly variables: Environment
  private at = 0
  private isMalformed = false

  /** The caller may change `variables` between two commands. */
  constructor(text: string, variables: Environment) {
    this.text = text
    this.variables = variables
  }

  *commands(): Generator<Command> {
    let depth = 0
    let operator = ''
    while (this.at < this.text.length) {
      this.take(/(?:\s|\\\n|#.*)*/y)
      const line = this.text.slice(0, this.at).split('\n').length
      const words = this.readWords()
      if (words[0] === 'function') words.splice(0, 2)
      for (let first = words[0]; first !== undefined; first = words[0]) {
        if (BLOCK_START.test(first) || EARLY_END.test(first)) depth++
        if (!PREFIX.test(first)) break
        words.shift()
      }
      const isConditional = depth > 0 || /[&|(]/.test(operator)
      operator = this.take(/&&|\|\||[;&|()\n]/y)
      if (BLOCK_END.test(words[0] ?? '')) depth--
      else if (words.length > 0) yield { line, words, isConditional, isMalformed: this.isMalformed }
    }
  }

  private readWords(): string[] {
    const words: string[] = []
    for (;;) {
      this.take(/(?:[^\S\n]|\\\n)*(?:#.*)?/y)
      const start = this.at
      const word = this.readUntil(/[\s;&|()]/, false)
      if (this.at === start) return words
      words.push(word)
    }
  }

  /** Reads and expands text up to, but not including, the first unquoted `end`. */
  private readUntil(end: RegExp, inQuotes: boolean): string {
    let result = ''
    while (this.at < this.text.length && !end.test(this.text.charAt(this.at))) {
      const character = this.text.charAt(this.at++)
      if (character === '\\') result += this.readEscape(inQuotes)
      else if (character === '$') result += this.readExpansion(inQuotes)
      else if (character === '"') result += this.close('"', this.readUntil(/"/, true))
      else if (character === "'" && !inQuotes) result += this.close("'", this.take(/[^']*/y))
      else if (character === '`') result += this.close('`', this.take(/[^`]*/y) && UNKNOWN)
      else result += character
    }
    return result
  }

  private readEscape(inQuotes: boolean): string {
    const escaped = this.take(inQuotes ? /[$`"\\\n]/y : /./sy)
    return escaped === '\n' ? '' : escaped || '\\'
  }

  /** Reads what follows a `$`. */
  private readExpansion(inQuotes: boolean): string {
    if (this.take(/\(/y)) return this.skipSubstitution()
    if (!this.take(/\{/y)) {
      const name = this.take(/\w+/y)
      if (name !== '') return this.variables[name] ?? ''
      return this.take(inQuotes ? /[@*#?$!-]/y : /[@*#?$!-]|'[^']*'/y) ? UNKNOWN : '$'
    }
    const value = this.variables[this.take(/\w*/y)]
    const operator = this.take(/:?[-+]/y)
    const operand = this.close('}', this.readUntil(/\}/, inQuotes))
    // Other operators are not evaluated. Their text is kept, so that a flag in it is noticed.
    if (operator === '') return operand === '' ? (value ?? '') : `${UNKNOWN}${operand}`
    if (value?.includes(UNKNOWN)) return UNKNOWN
    const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined
    if (operator.endsWith('+')) return isSet ? operand : ''
    return isSet ? (value ?? '') : operand
  }

  /** Skips to the bracket that closes a `$(`. */
  private skipSubstitution(): string {
    this.readUntil(/[()]/, false)
    while (this.take(/\(/y)) {
      this.skipSubstitution()
      this.readUntil(/[()]/, false)
    }
    return this.close(')', UNKNOWN)
  }

  /** Consumes the character that closes `content`, and returns `content`. */
  private close(character: string, content: string): string {
    if (this.text.charAt(this.at) === character) this.at++
    else this.isMalformed = true
    return content
  }

  /** Consumes a match of a sticky pattern. Returns '' if there is none. */
  private take(pattern: RegExp): string {
    pattern.lastIndex = this.at
    const [match = ''] = pattern.exec(this.text) ?? []
    this.at += match.length
    return match
  }
}

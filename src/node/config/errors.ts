/** Errors in a configuration. */
import fs from 'node:fs'
import { decodeText, isLatin1 } from './text-file.ts'

/** Reports a problem that does not keep the server from starting. */
export type Warn = (message: string) => void

/** A configuration with which a server cannot start. The message has one line for each error. */
export class InvalidConfiguration extends Error {
  override name = 'InvalidConfiguration'
  /** 2, or 1 for the errors that Java finds only after it has parsed the files. */
  readonly exitCode: number

  constructor(errors: readonly string[], exitCode = 2) {
    super(errors.join('\n'))
    this.exitCode = exitCode
  }
}

/** Collects errors, and adds the file and line to each message. */
export class ConfigErrors {
  /** The path of zoo.cfg. */
  readonly file: string
  private readonly locations = new Map<string, { readonly value: string; readonly line: number }>()
  private readonly messages: string[] = []
  private readonly latin1Files = new Set<string>()

  constructor(file: string) {
    this.file = file
  }

  get isEmpty(): boolean {
    return this.messages.length === 0
  }

  setLocation(key: string, value: string, line: number): void {
    this.locations.set(key, { value, line })
  }

  /** Adds an error about a key, with the key's line if the key is in the file. */
  add(key: string, message: string): void {
    const location = this.locations.get(key)
    if (location === undefined) this.messages.push(`${this.file}: ${message}`)
    else this.addAt(this.file, location.line, `${key}=${location.value}: ${message}`)
  }

  addAt(file: string, line: number, message: string): void {
    this.messages.push(`${file}:${line}: ${message}`)
  }

  /** Throws this error together with all earlier errors. */
  fail(message: string, exitCode = 2): never {
    throw new InvalidConfiguration([...this.messages, message], exitCode)
  }

  throwIfAny(): void {
    if (!this.isEmpty) this.throwAll()
  }

  throwAll(): never {
    throw new InvalidConfiguration(this.messages)
  }

  /** Returns the text of a file, or throws. `missing` is the message if there is no such file. */
  read(file: string, missing: string): string {
    try {
      const bytes = fs.readFileSync(file)
      if (isLatin1(bytes)) this.latin1Files.add(file)
      return decodeText(bytes)
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      return this.fail(
        code === 'ENOENT'
          ? `${missing}: create it, or name another one`
          : `${file} cannot be read: ${message}`,
      )
    }
  }

  /** True if {@link read} had to guess that this file is in Latin-1. */
  wasLatin1(file: string): boolean {
    return this.latin1Files.has(file)
  }
}

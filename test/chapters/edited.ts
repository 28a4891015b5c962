/** Plays changed copies of the chapters' scripts, and lists the changes that any reader may try. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { SCRIPT_HOST, type ScriptEvent } from '../../chapters/support/demo.ts'
import { DEFAULT_CHOICES, type Observer, playStory } from '../../chapters/support/play.ts'
import type { Chapter } from '../../chapters/support/story.ts'
import { root } from '../../scripts/book/library.ts'

export interface Edit {
  /** Such as `old.powerOff() → pause`. */
  readonly title: string
  readonly source: string
  /** The value of `--servers`. */
  readonly servers?: number
}

const VERBS = ['kill', 'powerOff', 'pause', 'partition']
const FAULT = /(?:await )?(\S+)\.(kill|powerOff|pause|partition|cut|disconnect|restart)\((.*)\)$/gm
const SERVER_FAULT = /(?<= )(?:old|s\d|server|\S+\[0\]!)\.(kill|powerOff|partition)\(\)$/gm

/** Each fault replaced by each other one, each fault left out, and five servers. */
export function ordinaryEditsOf(source: string): Edit[] {
  const faults = [...source.matchAll(FAULT)].flatMap(
    ({ 0: call, 1: target, 2: verb, 3: args, index }) => {
      const edit = (title: string, code: string) => ({
        title: `${call} → ${title}`,
        source: source.slice(0, index) + code + source.slice(index + call.length),
      })
      const others = args === '' && VERBS.includes(verb!) ? VERBS.filter((one) => one !== verb) : []
      return [...others.map((other) => edit(other, `${target}.${other}()`)), edit('none', 'void 0')]
    },
  )
  const five = source.replace(/(\bservers: |oneDecree\()\d/, (_, before) => `${before}5`)
  return [...faults, { title: 'five servers', source: five, servers: 5 }]
}

/** Each fault of a server hits s1, s2 or s3 instead, or as well. */
export function serverEditsOf(source: string): Edit[] {
  return [...source.matchAll(SERVER_FAULT)].flatMap(({ 0: call, 1: verb, index }) => {
    const edit = (title: string, code: string) => ({
      title: `${call} → ${title}`,
      source: source.slice(0, index) + code + source.slice(index + call.length),
    })
    return [1, 2, 3].flatMap((id) => [
      edit(`another server, s${id}`, `sim.server(${id}).${verb}()`),
      edit(`one more server, s${id}`, `${call}; sim.server(${id}).${verb}()`),
    ])
  })
}

/** Plays the first story of a script, as if this text were in `chapters/`. */
export async function playEdited({ source, servers }: Omit<Edit, 'title'>, observer?: Observer) {
  const folder = mkdtempSync(join(tmpdir(), 'zk-edit-'))
  try {
    const copy = join(folder, 'edited.mts')
    const base = join(root, 'chapters').replaceAll('\\', '/')
    writeFileSync(copy, source.replaceAll("from '.", `from '${base}/.`))
    const chapter: Chapter = (await import(pathToFileURL(copy).href)).default
    const choices = { ...DEFAULT_CHOICES, servers: servers ?? chapter.servers?.[0] ?? 0 }
    return { chapter, played: await playStory(chapter.stories(choices)[0]!, choices, observer) }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** What the first story of a script says, with a line for each paragraph. */
export async function narrationOf(source: string): Promise<string> {
  const lines: string[] = []
  const recorded: Observer['recorded'] = ({ host, event, notes }) => {
    if (host !== SCRIPT_HOST) return
    const { step } = event as Extract<ScriptEvent, { kind: 'aside' }>
    const { text } = notes[0]!
    lines.push(step?.answer === undefined ? text : `Answer: ${step.answer}. ${text}`)
  }

  await playEdited({ source }, { recorded })
  return lines.filter((line) => line !== '').join('\n')
}

/**
 * The sentences that a reader of this course meets: in its Markdown, in the answers to questions,
 * in what an exercise says of a mistake.
 */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import ts from 'typescript'
import { CLAIMS } from '../../chapters/13-claims/catalogue.ts'
import type { Question } from '../../chapters/support/question.ts'
import { chapters, fileAt, root } from './library.ts'

export interface Sentence {
  /** Where it stands, such as `chapters/04-zab.md`. */
  readonly place: string
  readonly text: string
}

/** The number of questions that are sampled from each chapter. */
const QUESTIONS = 40

/** The Markdown files that are written for readers: the course and the manual. */
export function coursePages(): string[] {
  const inExercises = readdirSync(join(root, 'exercises'), {
    recursive: true,
    encoding: 'utf8',
  }).filter((name) => name.endsWith('.md'))
  const inChapters = readdirSync(join(root, 'chapters')).filter((name) => name.endsWith('.md'))
  return [
    'README.md',
    ...readdirSync(join(root, 'docs')).map((name) => `docs/${name}`),
    ...inChapters.map((name) => `chapters/${name}`),
    ...inExercises.map((name) => `exercises/${name}`),
  ].sort((a, b) => (a < b ? -1 : 1))
}

/** The folders' `index.ts` files, which open with a page of theory. */
export function theoryPages(): string[] {
  return readdirSync(join(root, 'src'))
    .map((name) => `src/${name}/index.ts`)
    .filter((path) => existsSync(join(root, path)))
}

/** The files in which exercises say what is wrong with a reader's code, and why. */
export function messagePages(): string[] {
  return readdirSync(join(root, 'exercises'), { withFileTypes: true })
    .filter(
      (entry) =>
        entry.isDirectory() && existsSync(join(root, 'exercises', entry.name, 'checks.ts')),
    )
    .map(({ name }) => `exercises/${name}/checks.ts`)
}

/**
 * The texts of at least four words in a file of code, without its comments. What a template fills
 * in stays as it is written.
 */
export function messagesIn(code: string): string[] {
  return messagesOf(ts.createSourceFile('code.ts', code, ts.ScriptTarget.Latest, true))
}

/** Like {@link messagesIn}, for a file that is already parsed. */
export function messagesOf(tree: ts.SourceFile): string[] {
  const texts: string[] = []
  const visit = (node: ts.Node): void => {
    if (ts.isStringLiteralLike(node)) texts.push(node.text)
    else if (ts.isTemplateExpression(node)) texts.push(node.getText(tree).slice(1, -1))
    ts.forEachChild(node, visit)
  }
  visit(tree)
  return texts.filter(
    (text) =>
      text
        .replace(/\$\{.*?\}/g, '')
        .split(/[^a-zA-Z’]+/)
        .filter(Boolean).length > 3 && /[a-z]{3}/.test(text),
  )
}

/**
 * The paragraphs of a Markdown text without its code, comments and tables' rules; each item of a
 * list and each cell is one.
 */
export function paragraphsOf(markdown: string): string[] {
  return markdown
    .replace(/^ *```\w*\n[\s\S]*?^ *```$/gm, '\n\n')
    .replace(/<!--[\s\S]*?-->/g, '\n\n')
    .replace(/<\/?(details|summary)>/g, '\n\n')
    .replace(/^(?: {4}.*\n)+/gm, '\n\n')
    .replace(/^(#+ .*)$/gm, '$1\n')
    .replace(/!\[(.*?)\]\(.*?\)/g, '\n\n$1\n\n')
    .replace(/\[(.*?)\]\(.*?\)/g, '$1')
    .replace(/^\|(.*)\|$/gm, (_, row: string) => `\n\n${row.split(/(?<!\\)\|/).join('\n\n')}\n\n`)
    .split(/\n\s*\n|\n(?=#+ |[*-] |\d+\. )/)
    .map((text) =>
      text
        .replace(/^(#+|>|[*-]|\d+\.) /gm, '')
        .replace(/\s+/g, ' ')
        .trim(),
    )
    .filter((text) => /[a-z]{2}/.test(text) && !/^:?-+:?$/.test(text))
}

/** The sentences of a paragraph. A full stop within a name or a number does not end a sentence. */
export function sentencesIn(paragraph: string): string[] {
  return paragraph
    .split(/(?<=[a-z0-9)`"”*’'][.!?]["*)]*) (?=["(*`]*[A-Z0-9`/])/)
    .map((text) => text.trim())
    .filter((text) => text.split(' ').length > 2)
}

/** The comment with which a folder's `index.ts` opens, as Markdown. */
export function theoryOf(path: string): string {
  const [comment = ''] = /^\/\*\*[\s\S]*?\*\//.exec(fileAt(path)) ?? []
  return comment.replace(/^\/\*\*|\*\/$/g, '').replace(/^ \* ?/gm, '')
}

/**
 * Everything that a reader of chapters, exercises and questions may come across. Sentences that
 * differ only in their numbers count once.
 */
export async function allSentences(): Promise<Sentence[]> {
  const written = coursePages().flatMap((place) => inPlace(place, paragraphsOf(fileAt(place))))
  const claims = CLAIMS.flatMap(({ number, truth }) => inPlace(`claim ${number}`, [truth]))
  const answers = await Promise.all(chapters('.ts').map(answersOf))
  const messages = messagePages().flatMap((place) => inPlace(place, messagesIn(fileAt(place))))
  const shapes = new Map(
    [...written, ...claims, ...answers.flat(), ...messages].map((sentence) => [
      shapeOf(sentence.text),
      sentence,
    ]),
  )
  return [...shapes.values()]
}

async function answersOf(chapter: string): Promise<Sentence[]> {
  const file = `chapters/${chapter}/question.ts`
  if (!existsSync(join(root, file))) return []
  const { ask } = (await import(pathToFileURL(join(root, file)).href)) as {
    ask: (seed: bigint) => Question
  }
  const questions = Array.from({ length: QUESTIONS }, (_, seed) => ask(BigInt(seed)))
  const texts = new Set(
    questions.flatMap(({ situation, question, because }) => [
      ...paragraphsOf(situation.replace(/^ {2,}.*$/gm, '')),
      question,
      because,
    ]),
  )
  return inPlace(file, [...texts])
}

function shapeOf(text: string): string {
  return text.replace(/\b(0x[0-9a-f]+|s?\d+)\b/g, '0').replace(/0(,? (and )?0)+/g, '0')
}

function inPlace(place: string, paragraphs: readonly string[]): Sentence[] {
  return paragraphs.flatMap(sentencesIn).map((text) => ({ place, text }))
}

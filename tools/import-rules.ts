/**
 * The tables of allowed imports between folders, and the checks that apply them.
 *
 * In `src/`, another folder is imported only through its `index.ts`, and only if the table allows
 * it. The protocol layers import no package except for hashes, and use nothing that differs between
 * runs: no clock, timer, randomness, process or promise. The linter forbids cycles.
 */
import { posix } from 'node:path'
import ts from 'typescript'
import { nodesOf, place, type Source } from './source.ts'

/**
 * For each folder whom it may import. `kernel` is open to all. `types:x` means x's types, and x's
 * tables of numbers.
 */
export const mayImport: Readonly<Record<string, string>> = {
  kernel: '',
  jute: '',
  quorum: '',
  wire: 'jute',
  paxos: 'quorum types:wire',
  election: 'quorum types:wire',
  // Zab reads and writes the payloads of its packets; the packets themselves come and go as
  // records.
  zab: 'quorum jute wire',
  tree: 'quorum types:wire',
  watches: 'quorum types:wire',
  sessions: 'quorum types:wire',
  storage: 'jute wire tree',
  pipeline: 'jute wire quorum tree watches sessions types:zab',
  peer: 'jute quorum wire election zab tree watches sessions storage pipeline',
  client: 'jute wire',
  recipes: 'client',
  operations: 'types:peer',
  // Hosts read configurations, which are the quorum's.
  simulator: 'peer client recipes jute wire quorum zab storage tree types:pipeline',
  node: 'peer client wire quorum storage operations simulator',
  // The package's main entry: the client, bound to Node.
  '': 'client node',
  cli: '*',
}

/** The top-level folders, from the bottom up. Each may import only those before it. */
const TOP_LEVEL = 'src tools examples exercises chapters lab bench scripts site test'.split(' ')

/** Wire's tables of numbers: constants, no behaviour, so they go with the types. */
const numberTables = /^(OpCode|KeeperErrorCode|CreateMode|EventType|KeeperState|[A-Z]+_[A-Z0-9_]+)$/

/** The kernel's only imports from outside. */
const hashImports: Readonly<Record<string, RegExp>> = {
  'src/kernel/checksums.ts': /^#hashes$/,
  'src/kernel/hashes.ts': /^@noble\/hashes\//,
  'src/kernel/hashes-of-node.ts': /^node:crypto$/,
}

/** Where Node and other packages may be used. */
const outside = ['node', 'cli']
/** Where promises may be used besides: public APIs, and the world that drives them. */
const promising = [...outside, 'client', 'recipes', 'simulator', '']

const surroundings = new Set(
  `Buffer process Date performance crypto console globalThis window self fetch WebSocket Worker
  MessageChannel navigator require setTimeout setInterval setImmediate clearTimeout clearInterval
  clearImmediate queueMicrotask requestAnimationFrame structuredClone`.split(/\s+/),
)

/** Every violation of the rules in these files, one line each: `where: what`. */
export function violationsOf(files: readonly Source[]): string[] {
  return files.flatMap((file) => [
    ...importsOf(file).flatMap((edge) => violationOf(file, edge)),
    ...forbiddenNames(file),
  ])
}

/**
 * Every import from a top-level folder that is not below the importer's, one line each. Within
 * `lab/`, the page is on top: the rest runs in a worker or in Node, without a document.
 */
export function upwardImports(files: readonly Source[]): string[] {
  const topOf = (path: string) => path.split('/')[0]!
  return files.flatMap((file) =>
    importsOf(file).flatMap(({ node, target = file.path }) => {
      const from = topOf(file.path)
      const to = topOf(target)
      if (from === 'lab' && target.startsWith('lab/page/') && !file.path.startsWith('lab/page/'))
        return [`${place(file, node)}: ${posix.dirname(file.path)}/ may not import lab/page/`]
      if (TOP_LEVEL.indexOf(to) <= TOP_LEVEL.indexOf(from)) return []
      return [`${place(file, node)}: ${from}/ may not import ${to}/`]
    }),
  )
}

/**
 * Which folder imports which others, and whether values or only types: what there is, not what may
 * be.
 */
export function importsBetween(
  files: readonly Source[],
): Map<string, Map<string, 'values' | 'types'>> {
  const folders = new Map<string, Map<string, 'values' | 'types'>>()
  for (const file of files) {
    const from = folderOf(file.path)
    const known = folders.get(from) ?? new Map<string, 'values' | 'types'>()
    folders.set(from, known)
    for (const { target, values } of importsOf(file)) {
      const to = target?.startsWith('src/') ? folderOf(target) : from
      if (to !== from)
        known.set(to, values.length > 0 || known.get(to) === 'values' ? 'values' : 'types')
    }
  }
  return folders
}

/**
 * The folder that a file of `src/` belongs to: the first name of its path; '' for `src/index.ts`.
 */
export function folderOf(path: string): string {
  return posix.dirname(path).split('/')[1] ?? ''
}

/**
 * Files that may be imported past `index.ts`, so that the client, the test ensemble and the shell
 * do not load the whole server.
 */
const extraEntries: Readonly<Record<string, readonly string[]>> = {
  node: [
    'src/node/client.ts',
    'src/node/test-ensemble.ts',
    'src/node/simulation/simulate.ts',
    'src/node/config/client-configuration.ts',
    'src/node/log.ts',
  ],
}

function indexOf(folder: string): string {
  return posix.join('src', folder, 'index.ts')
}

interface Import {
  readonly node: ts.Node
  readonly specifier: string
  /** The imported file, relative to the checkout; undefined for a package. */
  readonly target: string | undefined
  /** The names that are imported as values; `*` for all of them. */
  readonly values: readonly string[]
}

function importsOf(file: Source): Import[] {
  const found: Import[] = []
  for (const node of nodesOf(file.tree)) {
    if (
      (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) &&
      node.moduleSpecifier &&
      ts.isStringLiteral(node.moduleSpecifier)
    ) {
      found.push(
        importAt(
          file,
          node,
          node.moduleSpecifier.text,
          ts.isImportDeclaration(node) ? importedValues(node) : exportedValues(node),
        ),
      )
    } else if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
      const [specifier] = node.arguments
      found.push(
        importAt(
          file,
          node,
          specifier && ts.isStringLiteralLike(specifier) ? specifier.text : '(computed)',
          ['*'],
        ),
      )
    } else if (
      ts.isImportTypeNode(node) &&
      ts.isLiteralTypeNode(node.argument) &&
      ts.isStringLiteral(node.argument.literal)
    ) {
      found.push(importAt(file, node, node.argument.literal.text, []))
    }
  }
  return found
}

function importAt(
  file: Source,
  node: ts.Node,
  specifier: string,
  values: readonly string[],
): Import {
  const target = specifier.startsWith('.')
    ? posix.join(posix.dirname(file.path), specifier)
    : undefined
  return { node, specifier, target, values }
}

function importedValues({ importClause: clause }: ts.ImportDeclaration): string[] {
  if (!clause) return ['*']
  if (clause.isTypeOnly) return []
  const names = clause.name ? ['*'] : []
  const bindings = clause.namedBindings
  if (bindings && ts.isNamespaceImport(bindings)) return ['*']
  return [...names, ...valuesAmong(bindings?.elements ?? [])]
}

function exportedValues({ isTypeOnly, exportClause: clause }: ts.ExportDeclaration): string[] {
  if (isTypeOnly) return []
  return clause && ts.isNamedExports(clause) ? valuesAmong(clause.elements) : ['*']
}

function valuesAmong(specifiers: readonly (ts.ImportSpecifier | ts.ExportSpecifier)[]): string[] {
  return specifiers
    .filter((one) => !one.isTypeOnly)
    .map((one) => (one.propertyName ?? one.name).text)
}

function violationOf(file: Source, { node, specifier, target, values }: Import): string[] {
  const from = folderOf(file.path)
  const violation = (what: string) => [`${place(file, node)}: ${what}`]

  if (hashImports[file.path]?.test(specifier)) return []
  if (target === undefined)
    return outside.includes(from) ? [] : violation(`${from} imports the package ${specifier}`)
  if (!target.startsWith('src/')) return violation(`${specifier} lies outside of src/`)

  const to = folderOf(target)
  if (to === from) {
    return target === indexOf(from) && posix.basename(file.path) !== 'index.ts'
      ? violation('a file imports its own index.ts')
      : []
  }
  if (target !== indexOf(to) && !extraEntries[to]?.includes(target))
    return violation(`${to} is entered by ${specifier}, not by its index.ts`)

  const allowed = mayImport[from]?.split(' ')
  if (allowed === undefined) return violation(`the folder ${from} is not in the table of imports`)
  if (to === 'kernel' || allowed.includes(to) || allowed.includes('*')) return []
  if (!allowed.includes(`types:${to}`)) return violation(`${from} may not import ${to}`)

  const behaviour = values.filter((name) => !numberTables.test(name))
  return behaviour.length === 0
    ? []
    : violation(`${from} may import only types of ${to}, not ${behaviour.join(', ')}`)
}

function forbiddenNames(file: Source): string[] {
  const folder = folderOf(file.path)
  const nodes = [...nodesOf(file.tree)]
  const declared = new Set(nodes.filter(isDeclaredName).map((node) => node.text))

  const found: string[] = []
  for (const node of nodes) {
    const name =
      ts.isIdentifier(node) && isFreeName(node) && !declared.has(node.text) && !isDateOfATime(node)
        ? node.text
        : undefined
    if (name && surroundings.has(name) && !outside.includes(folder))
      found.push(`${place(file, node)}: ${folder} touches ${name}`)
    if (node.getText(file.tree) === 'Math.random' && !outside.includes(folder))
      found.push(`${place(file, node)}: ${folder} touches Math.random`)

    const promise =
      name === 'Promise' ||
      node.kind === ts.SyntaxKind.AsyncKeyword ||
      node.kind === ts.SyntaxKind.AwaitKeyword
    if (promise && !promising.includes(folder))
      found.push(`${place(file, node)}: ${folder} uses a promise`)
  }
  return found
}

/** `new Date(time)`, and the type: both look at no clock. */
function isDateOfATime({ text, parent }: ts.Identifier): boolean {
  return (
    text === 'Date' &&
    (ts.isTypeReferenceNode(parent) ||
      (ts.isNewExpression(parent) && (parent.arguments?.length ?? 0) > 0))
  )
}

/**
 * Whether an identifier introduces a name of the file's own (a variable, a parameter, an import …).
 */
function isDeclaredName(node: ts.Node): node is ts.Identifier {
  if (!ts.isIdentifier(node)) return false
  const { parent } = node
  const declares =
    ts.isVariableDeclaration(parent) ||
    ts.isParameter(parent) ||
    ts.isBindingElement(parent) ||
    ts.isFunctionDeclaration(parent) ||
    ts.isClassDeclaration(parent) ||
    ts.isImportSpecifier(parent) ||
    ts.isInterfaceDeclaration(parent) ||
    ts.isTypeAliasDeclaration(parent)
  return declares && parent.name === node
}

/** Whether an identifier stands for a variable or type, and not for a member. */
function isFreeName(node: ts.Identifier): boolean {
  const { parent } = node
  if (ts.isPropertyAccessExpression(parent)) return parent.expression === node
  if (ts.isQualifiedName(parent)) return parent.left === node
  if (ts.isBindingElement(parent)) return parent.propertyName !== node
  const isMember =
    ts.isPropertyAssignment(parent) ||
    ts.isPropertySignature(parent) ||
    ts.isPropertyDeclaration(parent) ||
    ts.isMethodDeclaration(parent) ||
    ts.isMethodSignature(parent) ||
    ts.isAccessor(parent)
  return !(isMember && parent.name === node)
}

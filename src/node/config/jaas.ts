/** Reads JAAS files, which list the users and passwords for SASL. */
import { fileURLToPath } from 'node:url'
import type { ConfigErrors, Warn } from './errors.ts'
import type { Settings } from './known-settings.ts'
import type { SystemProperties } from './system-properties.ts'

/** The modules of a section: `Name { module flag option="value" …; … };` */
type Modules = readonly { readonly name: string; readonly options: ReadonlyMap<string, string> }[]

/**
 * Returns the users that clients may log in as, from the options `user_<name>="<password>"`. Null
 * if there is no JAAS file, or if it has no section for the server. Source:
 * `ServerCnxnFactory.configureSaslLogin`, `SaslServerCallbackHandler`.
 */
export function saslUsers(
  settings: Settings,
  properties: SystemProperties,
  errors: ConfigErrors,
  warn: Warn,
): ReadonlyMap<string, string> | null {
  const file = jaasFile(properties)
  if (file === undefined) return null

  const sections = readJaas(file, errors)
  const name = settings['sasl.serverconfig']
  const modules = sections.get(name)
  if (modules === undefined) {
    if (sections.size > 0 || properties.has('zookeeper.sasl.serverconfig'))
      warn(`${file} has no section ${name}: clients cannot use SASL`)
    return null
  }

  const users = usersOf(digestOptions(file, modules, properties, errors))
  const superPassword = settings['SASLAuthenticationProvider.superPassword']
  if (superPassword !== undefined && users.has('super')) users.set('super', superPassword)
  return users
}

/**
 * Returns the users that other servers may log in as, and this server's own credentials. `contexts`
 * has the names of the two sections.
 */
export function quorumLogins(
  properties: SystemProperties,
  contexts: { readonly server: string; readonly learner: string },
  errors: ConfigErrors,
): {
  readonly users: ReadonlyMap<string, string>
  readonly username: string
  readonly password: string
} {
  const file = jaasFile(properties)
  if (file === undefined) {
    return errors.fail(
      `quorum.auth.enableSasl=true needs a JAAS file with passwords: ` +
        `write JVMFLAGS="-D${FILE}=<file>" into java.env beside zoo.cfg`,
    )
  }

  const sections = readJaas(file, errors)
  const options = (name: string) => {
    const modules =
      sections.get(name) ??
      errors.fail(`${file} has no section ${name}, which quorum.auth.enableSasl=true needs: add it`)
    return digestOptions(file, modules, properties, errors)
  }

  const users = usersOf(options(contexts.server))
  const own = new Map(options(contexts.learner))
  const username = own.get('username')
  const password = own.get('password')
  if (username === undefined || password === undefined) {
    return errors.fail(
      `${file}: section ${contexts.learner} needs username="<name>" and password="<password>", ` +
        `with which this server logs in`,
    )
  }
  return { users, username, password }
}

/**
 * Returns the login of a client. Undefined if there is no JAAS file, or if it has no section for
 * clients. Source: `ZooKeeperSaslClient`.
 */
export function clientLogin(
  properties: SystemProperties,
  errors: ConfigErrors,
): { readonly username: string; readonly password: string } | undefined {
  const file = jaasFile(properties)
  const isOff = properties.get('zookeeper.sasl.client')?.toLowerCase() === 'false'
  if (file === undefined || isOff) return undefined

  const chosen = properties.get('zookeeper.sasl.clientconfig')
  const name = chosen ?? 'Client'
  const modules = readJaas(file, errors).get(name)
  if (modules === undefined)
    return chosen === undefined ? undefined : errors.fail(`${file} has no section ${name}`)

  const options = new Map(digestOptions(file, modules, properties, errors))
  const username = options.get('username')
  const password = options.get('password')
  if (username === undefined || password === undefined)
    return errors.fail(`${file}: section ${name} needs username="<name>" and password="<password>"`)
  return { username, password }
}

/** Java takes a path or a URL. A leading `=` tells it to read no other files. */
function jaasFile(properties: SystemProperties): string | undefined {
  const location = properties.get(FILE)?.replace(/^=/, '')
  if (!location?.startsWith('file:')) return location
  if (!location.startsWith('file:/')) return location.slice('file:'.length)
  try {
    return fileURLToPath(location)
  } catch {
    return location
  }
}

const FILE = 'java.security.auth.login.config'
type Options = readonly (readonly [string, string])[]

function readJaas(file: string, errors: ConfigErrors): ReadonlyMap<string, Modules> {
  const sections = parseJaas(errors.read(file, `${file}, which ${FILE} names, is missing`))
  return (
    sections ??
    errors.fail(
      `${file} is not a login configuration: ` +
        `write Server { <module> required user_<name>="<password>"; };`,
    )
  )
}

/** Modules that only hold passwords. Kafka's guides use Kafka's two modules for ZooKeeper too. */
const PASSWORD_MODULES = /\.(Digest|Plain|Scram)LoginModule$/

/** Returns the options of a section. Other modules, such as Kerberos, are refused. */
function digestOptions(
  file: string,
  modules: Modules,
  properties: SystemProperties,
  errors: ConfigErrors,
): Options {
  const unsupported = modules.find(({ name }) => !PASSWORD_MODULES.test(name))
  if (unsupported !== undefined) {
    errors.fail(
      `${file}: ${unsupported.name} is not known to this server: ` +
        `use org.apache.zookeeper.server.auth.DigestLoginModule`,
    )
  }
  // As in Java, `${name}` stands for a system property, and `${{name}}` is left alone.
  const expand = (value: string) =>
    value.replace(
      /\$\{(?!\{)([^}]*)\}/g,
      (whole, name: string) =>
        properties.get(name) ??
        errors.fail(`${file}: ${whole} has no value: add -D${name}=<value> to JVMFLAGS`),
    )
  return modules.flatMap(({ options }) =>
    [...options].map(([key, value]) => [key, expand(value)] as const),
  )
}

function usersOf(options: Options): Map<string, string> {
  return new Map(
    options
      .filter(([key]) => key.startsWith('user_'))
      .map(([key, password]) => [key.slice('user_'.length), password]),
  )
}

const TOKEN = /\s+|\/\/[^\n]*|\/\*.*?\*\/|"((?:[^"\\\n]|\\.)*)"|([^\s"{};=]+)|([{};=])/gsy

/**
 * Returns the sections, or null after a syntax error. Source: `sun.security.provider.ConfigFile`.
 */
function parseJaas(text: string): ReadonlyMap<string, Modules> | null {
  const tokens: string[] = []
  let end = 0
  for (const [whole, quoted, plain, mark] of text.matchAll(TOKEN)) {
    const token = quoted?.replace(/\\(.)/gs, '$1') ?? plain ?? mark
    if (token !== undefined) tokens.push(token)
    end += whole.length
  }
  if (end < text.length) return null

  const sections = new Map<string, Modules>()
  const next = () => tokens.shift() ?? ''
  while (tokens.length > 0) {
    const name = next()
    const modules: Modules[number][] = []
    if (next() !== '{') return null

    while (tokens[0] !== '}') {
      const module = { name: next(), options: new Map<string, string>() }
      if (!/^(required|requisite|sufficient|optional)$/i.test(next())) return null
      while (tokens[0] !== ';') {
        const key = next()
        if (next() !== '=' || tokens.length === 0) return null
        module.options.set(key, next())
      }
      next()
      modules.push(module)
    }

    next()
    if (next() !== ';') return null
    sections.set(name, modules)
  }
  return sections
}

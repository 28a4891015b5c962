/**
 * The settings of the shell: the `-D` flags that zkCli.sh would give to Java, and the properties
 * file of `-client-configuration`, which takes precedence. Source: `ZKClientConfig`.
 */
import type { SaslLogin } from '../../client/index.ts'
import { parseProperties } from '../../quorum/index.ts'
import type { TlsOptions } from '../security/tls-options.ts'
import { ConfigErrors, InvalidConfiguration, type Warn } from './errors.ts'
import { clientLogin } from './jaas.ts'
import { javaEnvErrors, withJavaEnv } from './java-env.ts'
import {
  type Environment,
  propertiesOfEnvironment,
  type SystemProperties,
} from './system-properties.ts'

/** The settings that the shell uses. Like zkCli.sh, it ignores other keys. */
export interface ClientConfiguration {
  /** `jute.maxbuffer`, in bytes; undefined for the default. */
  readonly maxFrameLength: number | undefined
  /** Set if `zookeeper.client.secure=true`, from the stores that `zookeeper.ssl.*` name. */
  readonly tls: TlsOptions | undefined
  /** The login in the section `Client` of the JAAS file, if there is one. */
  readonly sasl?: SaslLogin | undefined
}

/** Throws an Error whose message names the setting and the problem. */
export async function readClientConfiguration(
  file: string | undefined,
  environment: Environment,
  warn: Warn,
): Promise<ClientConfiguration> {
  const folder = environment['ZOOCFGDIR']
  const amended = folder ? withJavaEnv(folder, environment) : environment
  for (const error of javaEnvErrors(amended)) warn(error)
  const properties = propertiesOfEnvironment(amended, 'CLIENT_JVMFLAGS')

  const errors = new ConfigErrors(file ?? 'CLIENT_JVMFLAGS')
  const text = file === undefined ? '' : errors.read(file, `${file} is missing`)
  // Java ignores a flag that is not a number, and so does the server.
  if (!(Number(properties.get('jute.maxbuffer')) > 0)) properties.delete('jute.maxbuffer')
  for (const { key, value } of parseProperties(text)) properties.set(key, value)

  const isSecure = properties.get('zookeeper.client.secure')?.toLowerCase() === 'true'
  return {
    maxFrameLength: frameLength(properties.get('jute.maxbuffer'), errors),
    tls: isSecure ? await readTls(properties, errors) : undefined,
    sasl: readLogin(properties, errors, warn),
  }
}

function frameLength(text: string | undefined, errors: ConfigErrors): number | undefined {
  if (text === undefined) return undefined
  const length = Number(text)
  if (Number.isInteger(length) && length > 0) return length
  return errors.fail(`${errors.file}: jute.maxbuffer: '${text}' is not a number of bytes`)
}

async function readTls(properties: SystemProperties, errors: ConfigErrors): Promise<TlsOptions> {
  // The libraries for key stores take time to load, and most users of the shell do not need them.
  const { clientTls } = await import('./tls-settings.ts')
  try {
    return clientTls(properties)
  } catch (error) {
    return errors.fail(`${errors.file}: ${(error as Error).message}`)
  }
}

/** As in Java, an unusable JAAS file is not fatal: `JVMFLAGS` may name the server's secret one. */
function readLogin(
  properties: SystemProperties,
  errors: ConfigErrors,
  warn: Warn,
): SaslLogin | undefined {
  try {
    return clientLogin(properties, errors)
  } catch (error) {
    if (!(error instanceof InvalidConfiguration)) throw error
    warn(`going on without SASL: ${error.message}`)
    return undefined
  }
}

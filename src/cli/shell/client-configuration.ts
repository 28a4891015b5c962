/**
 * The file that `-client-configuration` names: the client's settings as Java properties. Source:
 * `ZKClientConfig`.
 */
import fs from 'node:fs'
import type { TlsOptions } from '../../node/client.ts'
import { parseProperties } from '../../quorum/index.ts'

/** The settings that this shell uses. Like zkCli.sh, it ignores other keys. */
export interface ClientConfiguration {
  /** `jute.maxbuffer`, in bytes. */
  readonly maxFrameLength?: number
  /** Set if `zookeeper.client.secure=true`, from the stores that `zookeeper.ssl.*` name. */
  readonly tls?: TlsOptions
}

/** Throws an Error whose message names the file and the problem. */
export async function readClientConfiguration(file: string): Promise<ClientConfiguration> {
  const keys = new Map(parseProperties(readText(file)).map(({ key, value }) => [key, value]))
  const secure = keys.get('zookeeper.client.secure')?.toLowerCase() === 'true'
  return {
    ...frameLength(file, keys.get('jute.maxbuffer')),
    ...(secure && { tls: await readTls(file, keys) }),
  }
}

function frameLength(file: string, text: string | undefined): ClientConfiguration {
  if (text === undefined) return {}
  const maxFrameLength = Number(text)
  if (!(Number.isInteger(maxFrameLength) && maxFrameLength > 0))
    throw new Error(`${file}: jute.maxbuffer: '${text}' is not a number of bytes`)
  return { maxFrameLength }
}

async function readTls(file: string, keys: Map<string, string>): Promise<TlsOptions> {
  // The libraries for key stores take time to load, and most users of the shell do not need them.
  const { clientTls } = await import('../../node/config/tls-settings.ts')
  try {
    return clientTls(keys)
  } catch (error) {
    throw new Error(`${file}: ${(error as Error).message}`)
  }
}

function readText(file: string): string {
  try {
    return fs.readFileSync(file, 'utf8')
  } catch (error) {
    throw new Error(`${file}: ${(error as Error).message}`)
  }
}

/** Why a connection to another server could not be made, for the person who reads the log. */
import { formatPlace } from '../../quorum/index.ts'

const REASONS: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'no program listens there'],
  ['ENOTFOUND', 'this name is not known'],
  ['EAI_AGAIN', 'the name service does not answer'],
  ['EHOSTUNREACH', 'no network leads to this machine'],
  ['ENETUNREACH', 'no network leads there'],
  ['ETIMEDOUT', 'there is no answer'],
])

/**
 * Formats the address, the cause and its error code. If a name has several addresses, each has its
 * own cause.
 */
export function explainFailure(error: Error, host: string, port: number): string {
  if (error instanceof AggregateError)
    return error.errors.map((each) => explainFailure(each, host, port)).join('; ')
  const {
    code,
    message,
    address = host,
  } = error as NodeJS.ErrnoException & { readonly address?: string }
  const known = code === undefined ? undefined : REASONS.get(code)
  const where = `${formatPlace(host, port)}${address === host ? '' : ` at ${address}`}`
  return `${where}: ${known === undefined ? message : `${known} (${code})`}`
}

/** What `--json` prints: one line per command on standard output. */
import { escapeControls, formatId } from '../../kernel/index.ts'

/**
 * 64-bit ids become text, as everywhere in ZooKeeper's output (`0x100000003`): a JSON number would
 * lose their last digits. Times become numbers, bytes base64.
 */
export function toJson(fields: object): string {
  const json = JSON.stringify(
    fields,
    function (this: Record<string, unknown>, key, prepared: unknown) {
      // `prepared` has been through the `toJSON` of a Stat or Buffer; we need the original.
      const value = this[key]
      if (value instanceof Uint8Array) return base64Of(value)
      if (typeof value === 'object' && value !== null && 'czxid' in value) return { ...value }
      if (typeof value !== 'bigint') return prepared
      return TIMES.has(key) ? Number(value) : formatId(value)
    },
  )
  // JSON does not escape the control characters above U+007E, but terminals interpret them.
  return escapeControls(json)
}

const TIMES: ReadonlySet<string> = new Set(['ctime', 'mtime', 'time', 'ttl'])

/** A znode's data as text if it is valid UTF-8, otherwise as base64. */
export function dataFields(
  data: Uint8Array | null,
): { readonly data: string | null } | { readonly base64: string } {
  if (data === null) return { data: null }
  try {
    return { data: new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(data) }
  } catch {
    return { base64: base64Of(data) }
  }
}

export function base64Of(data: Uint8Array): string {
  return Buffer.from(data.buffer, data.byteOffset, data.length).toString('base64')
}

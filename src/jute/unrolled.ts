/**
 * The loops of a record's codec, written out for one record. You can skip this file: it changes
 * only the speed.
 *
 * `record` in `codec.ts` loops over the fields. All records share these two loops, so V8 cannot
 * know which field comes next, and looks up each one by its name. For `record({ path: ustring,
 * version: int })`, this file generates the code that you would write by hand:
 *
 *     write(writer, value) {
 *       codec0.write(writer, value["path"]); codec1.write(writer, value["version"])
 *     },
 *     read(reader) { return { "path": codec0.read(reader), "version": codec1.read(reader) } }
 *
 * The names come from the declarations in our source, and never from the network.
 */

/**
 * Generates a codec for these fields. Returns null if code generation is forbidden, for example by
 * a page's security policy.
 */
export function unrolled<Codec>(
  names: readonly string[],
  codecs: readonly unknown[],
): Codec | null {
  const fields = names.map((name, i) => ({ key: JSON.stringify(name), codec: `codec${i}` }))
  const writes = fields.map(({ key, codec }) => `${codec}.write(writer, value[${key}])`)
  const reads = fields.map(({ key, codec }) => `${key}: ${codec}.read(reader)`)
  const code = `return {
    write(writer, value) { ${writes.join('; ')} },
    read(reader) { return { ${reads.join(', ')} } }
  }`

  try {
    return new Function(...fields.map(({ codec }) => codec), code)(...codecs)
  } catch (error) {
    if (error instanceof EvalError) return null
    throw error
  }
}

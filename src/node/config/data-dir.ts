/**
 * Finds the data folder for commands such as `stop`, which must work even if zoo.cfg has errors.
 */
import { parseProperties } from '../../quorum/index.ts'
import { ConfigErrors } from './errors.ts'

/** Reads only `dataDir`. Throws `InvalidConfiguration` if it is not set. */
export function dataDirOf(file: string): string {
  const errors = new ConfigErrors(file)
  const lines = parseProperties(errors.read(file, `${file} file is missing`))
  const dataDir = lines.findLast(({ key }) => key === 'dataDir')?.value
  return (
    dataDir ||
    errors.fail(
      `${file}: dataDir is not set: ` +
        `add a line dataDir=<folder> that says where the server keeps its data`,
    )
  )
}

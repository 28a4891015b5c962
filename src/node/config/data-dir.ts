/** Where a server keeps its data, for commands that have to work even when its zoo.cfg has been spoilt since the server was started. */
import { parseProperties } from '../../quorum/index.ts'
import { ConfigErrors } from './errors.ts'

/** The `dataDir` of a zoo.cfg, of which nothing else is checked. Throws {@link InvalidConfiguration} when there is none. */
export function dataDirOf(file: string): string {
  const faults = new ConfigErrors(file)
  const lines = parseProperties(faults.read(file, `${file} file is missing`))
  const dataDir = lines.findLast(({ key }) => key === 'dataDir')?.value
  return (
    dataDir ||
    faults.fail(
      `${file}: dataDir is not set: add a line dataDir=<folder> that says where the server keeps its data`,
    )
  )
}

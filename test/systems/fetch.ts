/** Downloads a system's libraries with Maven. They are cached in `data/systems`. */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { freemem } from 'node:os'
import { join } from 'node:path'
import type { System } from './testbed.ts'

const MB = 1024 * 1024

/** Lists what this machine lacks to run the system. */
export function missingRequirements({ disk, memory }: System, folder: string): string[] {
  const missing: string[] = []
  // `java` alone is not enough: some systems need a few lines of Java, which are compiled when they
  // start.
  const tools = [
    ['javac', 'a JDK, version 17 or later (Debian: default-jdk-headless)', '-version'],
    ['mvn', 'Apache Maven (Debian: maven)', '--version'],
  ] as const
  for (const [tool, name, option] of tools)
    if (spawnSync(tool, [option]).error) missing.push(`${name}: there is no ${tool} on the PATH`)
  mkdirSync(folder, { recursive: true })
  const { bavail, bsize } = statfsSync(folder)
  const room = Math.floor((bavail * bsize) / MB)
  if (!isFetched(folder) && room < disk)
    missing.push(`${disk} MB of disk for its libraries: there are ${room} MB`)
  const free = Math.floor(freemem() / MB)
  if (free < memory) missing.push(`${memory} MB of memory: ${free} MB are free`)
  return missing
}

const isFetched = (folder: string) => existsSync(join(folder, 'fetched.xml'))

/** Downloads the libraries into `folder/lib` unless they are cached, and returns that folder. */
export function fetchLibraries(
  { title, version, artifacts, disk }: System,
  folder: string,
): string {
  const libraries = join(folder, 'lib')
  const fetched = join(folder, 'fetched.xml')
  const pom = pomOf(artifacts)
  if (isFetched(folder) && readFileSync(fetched, 'utf8') === pom) return libraries
  console.log(`Fetching ${title} ${version} from Maven Central (about ${disk} MB, once) …`)
  rmSync(libraries, { recursive: true, force: true })
  writeFileSync(join(folder, 'pom.xml'), pom)
  const { status, stdout } = spawnSync(
    'mvn',
    ['-B', '-q', 'dependency:copy-dependencies', '-DoutputDirectory=lib'],
    {
      cwd: folder,
      encoding: 'utf8',
    },
  )
  if (status !== 0) throw new Error(`Maven could not fetch ${title}:\n${stdout}`)
  writeFileSync(fetched, pom)
  return libraries
}

function pomOf(artifacts: readonly string[]): string {
  const dependencies = artifacts.map((artifact) => {
    const [group, name, version, type = 'jar'] = artifact.split(':')
    const id = `<groupId>${group}</groupId><artifactId>${name}</artifactId>`
    return `<dependency>${id}<version>${version}</version><type>${type}</type></dependency>\n`
  })
  return `<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>
<groupId>systems</groupId><artifactId>system</artifactId><version>1</version>
<packaging>pom</packaging>
<dependencies>
${dependencies.join('')}</dependencies></project>
`
}

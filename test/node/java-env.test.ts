/** `java.env` and `zookeeper-env.sh`: each `-D` flag is in force, or the server does not start. */
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { loadConfiguration } from '../../src/node/index.ts'

const root = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-env-'))
afterAll(() => fs.rmSync(root, { recursive: true }))

const ON = '-Dzookeeper.enforce.auth.enabled=true'
const SCHEME = '-Dzookeeper.enforce.auth.schemes=digest'
const FLAGS = `${ON} ${SCHEME}`

function load(javaEnv: string, environment = {}, zookeeperEnv = '') {
  const folder = fs.mkdtempSync(path.join(root, 'conf-'))
  const files = {
    'zoo.cfg': 'dataDir=data',
    'java.env': javaEnv,
    'zookeeper-env.sh': zookeeperEnv,
    'flags.sh': `JVMFLAGS="${FLAGS}"`,
  }
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(path.join(folder, name), text)
  return loadConfiguration(path.join(folder, 'zoo.cfg'), environment)
}

describe('java.env', () => {
  it.each([
    ['on one line', `# it's a comment\nexport JVMFLAGS="-Xss1m ${FLAGS} $JVMFLAGS" # "more`],
    ['in single quotes, with a BOM and CRLF', `\uFEFFSERVER_JVMFLAGS='${FLAGS}'\r\n`],
    ['on several lines', `export SERVER_JVMFLAGS="\n${ON}\n${SCHEME}"\n`],
    ['joined by backslashes', `JVMFLAGS="$JVMFLAGS \\\r\n  ${ON} \\\n  ${SCHEME}"`],
    ['added with +=', `JVMFLAGS=${ON}; JVMFLAGS+=" ${SCHEME}"\nexport JVMFLAGS`],
    ['as a default value', `JVMFLAGS="\${JVMFLAGS:-${FLAGS}}"`],
    ['in quotes within a default', `A=1\nJVMFLAGS="\${A:+"${ON}"} \${B-${SCHEME}}"`],
    ['in another file', '. "$ZOOCFGDIR/flags.sh"'],
    ['beside a JVM option with a command', `JVMFLAGS="-Xloggc:$(date "+(%F)").log ${FLAGS}"`],
  ])('sets flags %s', (_, text) => {
    expect(load(text)).toMatchObject({ peer: { enforcedAuthSchemes: ['digest'] }, warnings: [] })
  })

  it('can use variables from the environment and from zookeeper-env.sh', () => {
    const { peer } = load('JVMFLAGS="$A $B"', { A: ON }, `B=${SCHEME}`)
    expect(peer.enforcedAuthSchemes).toEqual(['digest'])
  })

  it.each([
    ['come from a command', 'JVMFLAGS=$(cat flags)', 1],
    ['come from a command through a variable', 'A=`cat flags`\nJVMFLAGS="$A"', 2],
    ['depend on a condition', `if [ -f x ]; then\n  JVMFLAGS="${FLAGS}"\nfi`, 2],
    ['follow &&', `A="${FLAGS}"\n[ -f x ] &&\n  JVMFLAGS="$A"`, 3],
    ['are removed under a condition', `JVMFLAGS="${FLAGS}"\ntest -f x || JVMFLAGS=`, 2],
    ['follow a conditional return', `[ -f x ] && return\nJVMFLAGS="${FLAGS}"`, 2],
    ['are in a function', `f() {\n JVMFLAGS="${FLAGS}"\n}`, 2],
    ['lack their quotes', `JVMFLAGS=${FLAGS}`, 1],
    ['lack their quotes after export', `export JVMFLAGS=${FLAGS}`, 1],
    ['lack their closing quote', `\nJVMFLAGS="${FLAGS}`, 2],
    ['are in an array', `A=(${FLAGS})`, 1],
    ['are edited', `A="${FLAGS}"\nJVMFLAGS=\${A/x/y}`, 2],
    ['are assigned by :=', `: \${JVMFLAGS:=${FLAGS}}`, 1],
  ])('stops the start if flags %s', (_, text, line) => {
    expect(() => load(text)).toThrow(new RegExp(`java\\.env:${line}: .*it may set -D flags`))
  })

  it('warns about other commands, and continues after them', () => {
    const text = `ulimit -n 9\nif true; then JVMFLAGS="$JVMFLAGS -Xss1m"; fi\nJVMFLAGS="${FLAGS}"`
    const { peer, warnings } = load(text)
    expect(peer.enforcedAuthSchemes).toEqual(['digest'])
    expect(warnings).toEqual([1, 2].map((line) => expect.stringMatching(`env:${line}: .*skipped`)))
  })
})

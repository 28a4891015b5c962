/**
 * A NameNode process for the live demo: `name-node.ts <connect string> <folder> <name> <yes|no>`.
 * All NameNodes append to one file in the folder, and store their process ids there. The last
 * argument says whether to fence the previous active NameNode.
 */
import fs from 'node:fs'
import path from 'node:path'
import { createClient } from '../../src/index.ts'
import { becomeActive } from './hdfs.ts'
import { withoutFencing } from './mistakes.ts'

const [servers = '', folder = '', name = '', fences] = process.argv.slice(2)
const PACE = 50

fs.writeFileSync(path.join(folder, `${name}.pid`), String(process.pid))
const zk = createClient({ servers, timeout: 2000 })
const takeOver = fences === 'yes' ? becomeActive : withoutFencing
await takeOver(zk, { name, activate: () => void write(), stop })

async function write(): Promise<void> {
  append('is active')
  while (zk.state().session !== 'LOST') {
    append('edit')
    await zk.sleep(PACE)
  }
}

function append(what: string): void {
  fs.appendFileSync(path.join(folder, 'edits'), `${name} ${what}\n`)
}

function stop(other: string): void {
  append(`kills ${other}`)
  process.kill(Number(fs.readFileSync(path.join(folder, `${other}.pid`), 'utf8')), 'SIGKILL')
}

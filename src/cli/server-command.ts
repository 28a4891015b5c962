/** How a command starts `zk-server` as another process. */
import fs from 'node:fs'
import path from 'node:path'
import { packageRoot } from '../node/index.ts'

/**
 * Node's arguments for running one server in the foreground. A clone runs its source, and an
 * installed package runs its build. The path is absolute, so any working folder will do.
 */
export function serverArguments(file: string): readonly string[] {
  const root = packageRoot()
  const isClone = fs.existsSync(path.join(root, 'node_modules/tsx'))
  return [path.join(root, isClone ? 'bin' : 'dist', 'zk-server.js'), 'start-foreground', file]
}

/** How a command starts `zk-server` as another process. */
import fs from 'node:fs'
import path from 'node:path'
import { packageRoot } from '../node/index.ts'

/**
 * Node's arguments that run one server in the foreground with the configuration `file`. A clone runs its source, and an
 * installed package its build. Both are named by their paths, so that any working folder will do.
 */
export function serverArguments(file: string): readonly string[] {
  const root = packageRoot()
  const isClone = fs.existsSync(path.join(root, 'node_modules/tsx'))
  return [path.join(root, isClone ? 'bin' : 'dist', 'zk-server.js'), 'start-foreground', file]
}

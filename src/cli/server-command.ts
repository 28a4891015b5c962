/** How a command starts `zk-server` as another process. */
import fs from 'node:fs'
import path from 'node:path'
import { explicitHeapLimit, packageRoot, requestedHeap, withJavaEnv } from '../node/index.ts'

/**
 * Node's arguments for running one server in the foreground. A clone runs its source, and an
 * installed package runs its build. The path is absolute, so any working folder will do.
 * @param folder a folder with more environment files than those beside `file`
 */
export function serverArguments(file: string, folder?: string): readonly string[] {
  const root = packageRoot()
  const isClone = fs.existsSync(path.join(root, 'node_modules/tsx'))
  const program = path.join(root, isClone ? 'bin' : 'dist', 'zk-server.js')
  const config = folder === undefined ? [] : ['--config', folder]
  return [...heapArguments(file), program, ...config, 'start-foreground', file]
}

/** Node's heap size can be set only at startup. A size in `NODE_OPTIONS` overrides `-Xmx`. */
function heapArguments(file: string): readonly string[] {
  const megabytes = requestedHeap(withJavaEnv(path.dirname(file), process.env))
  return megabytes === null || explicitHeapLimit() !== null
    ? []
    : [`--max-old-space-size=${megabytes}`]
}

/** The most heap that `-Xmx` can give a server with these arguments, in bytes. */
export function availableHeap(): number {
  return explicitHeapLimit() ?? Number.POSITIVE_INFINITY
}

/**
 * These path functions live in the kernel, because the watches and the client need them too. They
 * are re-exported because solutions of the exercises may import them from here.
 */
export { nameOf, parentPath, sequencePath, validatePath } from '../kernel/index.ts'

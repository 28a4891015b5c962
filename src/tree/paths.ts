/**
 * The names of znodes are also the watches' and the client's, so the kernel has them. A reader's
 * solution of an exercise may import them from here.
 */
export { nameOf, parentPath, sequencePath, validatePath } from '../kernel/index.ts'

import { defineConfig } from 'vitest/config'

/**
 * `npm run test:deploy`: the archive, the files in `deploy/` and the manual's commands, on hosts
 * that are Linux namespaces. It needs root and the programs in `setup.ts`, so no other suite
 * includes these files.
 */
export default defineConfig({
  test: {
    include: ['test/deploy/*.deploy.ts'],
    globalSetup: 'test/deploy/setup.ts',
    reporters: ['verbose'],
    fileParallelism: false,
    testTimeout: 300_000,
    hookTimeout: 900_000,
  },
})

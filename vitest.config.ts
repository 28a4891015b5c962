import { defineConfig } from 'vitest/config'
import { swapped } from './test/support/swap-plugin.ts'

/** Where each run leaves a file of its results, for `scripts/features.ts`. */
const results = process.env['ZK_RESULTS']

/** For each suite that has property tests. */
const setupFiles = ['./test/support/seed-properties.ts']

/** Resolves the package's name to its source, like `paths` in tsconfig.json. */
const resolve = {
  alias: [
    {
      find: /^zookeeper-from-scratch$/,
      replacement: `${import.meta.dirname}/src/index.ts`,
    },
    {
      find: /^zookeeper-from-scratch\/recipes$/,
      replacement: `${import.meta.dirname}/src/recipes/index.ts`,
    },
    {
      find: /^zookeeper-from-scratch\/testing$/,
      replacement: `${import.meta.dirname}/src/testing.ts`,
    },
  ],
}

/** Long random runs, and checks of the whole source. With them, `npm test` is too slow. */
const SLOW = [
  'test/election/world.test.ts',
  'test/peer/log-beside-snapshot.test.ts',
  'test/recipes/recipes.test.ts',
  'test/simulator/{determinism,jobs}.test.ts',
  'test/tidy/*.test.ts',
  'test/zab/random-schedules.test.ts',
]

/** The test suites. CONTRIBUTING.md says what each one checks, and what it needs. */
export default defineConfig({
  test: {
    reporters: [
      'default',
      './test/support/closing-line-reporter.ts',
      ...(results === undefined
        ? []
        : [
            ['json', { outputFile: `${results}/${process.pid}.json` }] as [
              'json',
              { outputFile: string },
            ],
          ]),
    ],
    // Both cores of a small machine: by itself Vitest leaves one of them idle.
    maxWorkers: '100%',
    projects: [
      // A test takes a second or two; on a machine that is busy with other things, many times that.
      {
        plugins: [swapped()],
        resolve,
        test: {
          name: 'unit',
          setupFiles,
          include: ['test/**/*.test.ts'],
          exclude: [
            'test/interop/**',
            'test/museum/**',
            'test/chapters/**',
            'test/build/**',
            'test/package/**',
            'test/exercises/{optional-helpers,released,table,visible}.test.ts',
            'test/lab/**',
            'test/simulator/other-node.test.ts',
            ...SLOW,
          ],
          // A worker imports the source once for all its files, which halves the processor time.
          isolate: false,
          testTimeout: 180_000,
          hookTimeout: 180_000,
        },
      },
      {
        plugins: [swapped()],
        resolve,
        test: { name: 'slow', setupFiles, include: SLOW, isolate: false, testTimeout: 180_000 },
      },
      {
        test: {
          name: 'chapters',
          setupFiles,
          include: ['test/chapters/**/*.test.ts'],
          testTimeout: 180_000,
        },
      },
      {
        test: {
          name: 'build',
          include: ['test/build/**/*.test.ts'],
          isolate: false,
          testTimeout: 300_000,
        },
      },
      { test: { name: 'museum', include: ['test/museum/**/*.test.ts'], testTimeout: 300_000 } },
      {
        test: {
          name: 'package',
          include: ['test/package/**/*.test.ts'],
          testTimeout: 300_000,
          hookTimeout: 600_000,
        },
      },
      {
        test: {
          name: 'lab',
          include: ['test/lab/**/*.test.ts'],
          testTimeout: 180_000,
          hookTimeout: 120_000,
        },
      },
      { test: { name: 'versions', include: ['test/simulator/other-node.test.ts'] } },
      {
        test: {
          name: 'exercises',
          include: ['test/exercises/{optional-helpers,released,table,visible}.test.ts'],
          testTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'interop',
          setupFiles,
          include: ['test/interop/**/*.test.ts'],
          // Each file runs ensembles of up to five processes: one file after the other.
          fileParallelism: false,
          testTimeout: 300_000,
          hookTimeout: 120_000,
        },
      },
    ],
  },
})

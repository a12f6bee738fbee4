import { defineConfig, type TestUserConfig } from 'vitest/config'
import { selection as inWorkerd, pathOf } from './packages/server/test/cloudflare/suite/selection.ts'
import { mutantPlugin } from './scripts/mutants-plugin.mjs'
import { lineCoverage } from './scripts/vitest/line-coverage.ts'
import { patienceMs } from './scripts/vitest/patience.ts'
import { plainExports } from './scripts/vitest/plain-exports.ts'
import { Summary } from './scripts/vitest/summary.ts'
import { findTestFiles, type TestSet, workers } from './scripts/vitest/test-files.ts'

/** Workspace packages run from source: no build is needed before a test. */
const conditions = ['@joinery/source', 'node', 'development|production']
const soakMs = 3_600_000

const files = findTestFiles(import.meta.dirname)

/** Projects do not extend the root: they would inherit its `maxWorkers`, and ignore the flag of that name. */
function project(
  name: string,
  selection: Pick<TestUserConfig, 'include' | 'exclude' | 'isolate' | 'globalSetup' | 'setupFiles'>,
) {
  return {
    // Only set by scripts/mutants.mjs, which shows that the tests notice wrong merges.
    plugins: [mutantPlugin(process.env.JOINERY_MUTANT), plainExports],
    resolve: { conditions },
    ssr: { resolve: { conditions } },
    test: {
      name,
      ...selection,
      setupFiles: ['./scripts/vitest/setup.ts', selection.setupFiles ?? []].flat(),
      // Tests allocate quickly, and a larger young generation saves most collections.
      execArgv: ['--min-semi-space-size=32', '--max-semi-space-size=32'],
      // Compiled modules are kept in node_modules. The mutants of scripts/mutants.mjs are compiled differently.
      fsModuleCache: process.env.JOINERY_MUTANT === undefined,
      // Random histories per type; @joinery/testing makes 200 by default, and 20,000 in a soak.
      env: process.env.JOINERY_SOAK ? {} : { JOINERY_RUNS: process.env.JOINERY_RUNS ?? '40' },
      testTimeout: process.env.JOINERY_SOAK ? soakMs : 3 * patienceMs,
      hookTimeout: 2 * patienceMs,
      expect: { poll: { timeout: patienceMs, interval: 20 } },
    },
  }
}

/** Files share workers where they can, since importing and optimizing the sources is much of their cost. */
function projectsOf(set: TestSet) {
  return workers.map((worker) =>
    project(`${set}-${worker}`, {
      include: files.filter((file) => file.set === set && file.worker === worker).map(({ path }) => path),
      isolate: worker === 'isolated',
      globalSetup: set === 'quick' ? [] : './scripts/vitest/shared-servers.ts',
    }),
  )
}

export default defineConfig({
  test: {
    projects: [
      ...projectsOf('quick'),
      ...projectsOf('integration'),
      ...projectsOf('release'),
      // Repeats the server's protocol and permission tests against a Durable Object.
      project('release-workerd', {
        include: Object.keys(inWorkerd).map(pathOf),
        isolate: false,
        globalSetup: './packages/server/test/cloudflare/suite/global-setup.ts',
        setupFiles: './packages/server/test/cloudflare/suite/setup.ts',
      }),
    ],
    // scripts/mutants.mjs reads the report from standard output.
    reporters: process.env.JOINERY_MUTANT ? [['json', { stdout: true }]] : ['minimal', lineCoverage, new Summary()],
    coverage: { include: ['{packages,apps}/*/src/**/*.{ts,tsx}'], reporter: ['html'], reportOnFailure: true },
    // More than the cores of a small machine: tests also wait for processes, timers and disks.
    maxWorkers: 3,
  },
})

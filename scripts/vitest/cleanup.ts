import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach } from 'vitest'

/**
 * The test files of a worker share the modules that they import. Such a module is evaluated for the first of them only,
 * so a hook that it registers would not run in the others.
 */
const cleanups = new Set<() => unknown>()

/** For helpers of tests: runs after each test of every file. */
export function cleanUpAfterEach(cleanup: () => unknown): void {
  cleanups.add(cleanup)
}

const directories: string[] = []

/** Creates a directory that is removed after the current test, once its hooks have stopped whatever uses it. */
export function directoryForTest(): string {
  const directory = mkdtempSync(join(tmpdir(), 'joinery-'))
  directories.push(directory)
  return directory
}

/** For setup files, which are evaluated for each test file. */
export function registerCleanups(): void {
  afterEach(async () => {
    for (const cleanup of cleanups) await cleanup()
  })
  // These hooks run after `afterEach`, and the one that was registered first runs last.
  beforeEach(({ onTestFinished }) =>
    onTestFinished(() => {
      for (const directory of directories.splice(0)) rmSync(directory, { recursive: true, force: true })
    }),
  )
}

import { fileURLToPath } from 'node:url'
import { it } from 'vitest'
import { isLoopbackOnly, runOnLoopback } from '../loopback-only.ts'

const VITEST = fileURLToPath(new URL('../../node_modules/vitest/vitest.mjs', import.meta.url))
/** The tests inside have their own time limits. */
const NO_TIMEOUT = 0

/** Defines the tests of a file. On a machine with other interfaces, runs the file again in a network namespace. */
export function onLoopback(fileUrl: string, define: () => void): void {
  const args = [VITEST, 'run', '--reporter=verbose', fileURLToPath(fileUrl)]
  if (isLoopbackOnly()) define()
  else it('passes in a network namespace', ({ signal }) => runOnLoopback(args, signal), NO_TIMEOUT)
}

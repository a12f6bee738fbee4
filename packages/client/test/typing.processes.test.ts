// Release test: takes over ten seconds.
/** `typing/` compiles: mistakes are refused, and programs like them are not. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const tsc = join(import.meta.dirname, '../../../node_modules/.bin/tsc')

test('mistakes do not compile', async () => {
  const compiled = promisify(execFile)(tsc, ['-p', join(import.meta.dirname, 'typing')])
  const { stdout } = await compiled.catch((error: { stdout: string }) => error)
  expect(stdout).toBe('')
})

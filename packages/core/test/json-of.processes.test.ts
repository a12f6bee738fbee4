// Release test: takes over ten seconds.
/**
 * Types of plain data and of mistakes: `typing/` compiles, in projects with and without `exactOptionalPropertyTypes`.
 */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const tsc = join(import.meta.dirname, '../../../node_modules/.bin/tsc')

test.each(['true', 'false'])(
  'plain data has the type of the schema, exactOptionalPropertyTypes %s',
  async (isExact) => {
    const options = ['-p', join(import.meta.dirname, 'typing'), '--exactOptionalPropertyTypes', isExact]
    const { stdout } = await promisify(execFile)(tsc, options).catch((error: { stdout: string }) => error)
    expect(stdout).toBe('')
  },
)

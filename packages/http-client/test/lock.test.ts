/** The lock of a file queue is taken only from a holder that is known to be gone. */
import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { lockDirectory } from '../src/queue/file/lock.ts'

const root = temporaryDirectory()

test('a lock that cannot be read is not taken for a free one', () => {
  // Reading a directory fails for root, too, unlike reading the file of another user.
  const directory = join(root, 'queue')
  mkdirSync(join(directory, 'lock.1'), { recursive: true })
  expect(() => lockDirectory(directory)).toThrow(expect.objectContaining({ code: 'EISDIR' }))
  expect(readdirSync(directory)).toEqual(['lock.1'])
})

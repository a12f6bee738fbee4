/** Commands on a store whose path is too long for a control socket. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { serveHere } from './start-here.ts'

test.each([
  [92, { code: 0 }],
  [93, { code: 1, stderr: expect.stringMatching(/STORE_LOCKED.*longer than 92 bytes/s) }],
])('a backup of a running server whose store has a path of %i bytes', async (bytes, result) => {
  const directory = temporaryDirectory()
  const store = `sqlite:${join(directory, 's').padEnd(bytes, 's')}`
  const server = await serveHere(['--store', store])
  expect(await joineryHere(['backup', join(directory, 'archive'), '--store', store])).toMatchObject(result)
  await server.stop()
})

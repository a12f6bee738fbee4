// Release test: starts servers for many scenarios.
/** Uploads through proxies that limit the size of requests, or break connections. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { type FileLimits, openFiles } from '../../src/files.ts'

const MIB = 2 ** 20

/** Sends a file, and returns how many of its parts the proxy has refused. */
async function upload(size: number, refuses: (bytes: number) => boolean, limits: Partial<FileLimits>): Promise<number> {
  const { client } = await startPeople({ files: memoryFiles() })
  let refused = 0
  const proxy = async (url: string, init: unknown): Promise<Response> => {
    const { body } = init as RequestInit
    if (!(body instanceof Blob && refuses(body.size))) return fetch(url, init as RequestInit)
    refused += 1
    return new Response('<html>Too large</html>', { status: 413 })
  }
  const files = openFiles(client('ann', { fetch: proxy }), { limits: { retryMsMin: 1, ...limits } })
  await files.add('plan', new Uint8Array(size))
  await files.saved()
  return refused
}

test('a proxy that accepts 2 MiB refuses at most one part of a large file', async () => {
  expect(await upload(20 * MIB, (bytes) => bytes > 2 * MIB, {})).toBeLessThanOrEqual(1)
})

test('parts stay below a lower limit', async () => {
  expect(await upload(3 * MIB, (bytes) => bytes > 100_000, { partBytesFirst: 65_536 })).toBeLessThanOrEqual(3)
})

test('pauses do not grow while an upload makes progress', async () => {
  let parts = 0
  const everySecond = (): boolean => {
    parts += 1
    return parts % 2 === 0
  }
  // Pauses that doubled would take days.
  const limits = { partBytesFirst: 65_536, retryMsMax: 2 ** 30 }
  expect(await upload(40 * 65_536, everySecond, limits)).toBe(39)
})

test('a storage that comes too late is reported', async () => {
  const ann = (await startPeople()).client('ann')
  const warn = vi.spyOn(console, 'warn').mockReturnValue()
  onTestFinished(() => warn.mockRestore())
  const storage = memoryFileStorage()
  expect(openFiles(ann, { storage })).toBe(openFiles(ann, { storage }))
  expect(warn).not.toHaveBeenCalled()
  openFiles(ann, { storage: memoryFileStorage() })
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('`storage` is ignored'))
})

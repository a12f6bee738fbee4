/** The device key of a Node.js process. */
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { deviceKeyFile } from '../../src/node/device-key-file.ts'

async function newPath(name: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'joinery-key-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  return join(directory, name)
}

it('gives concurrent callers the same key, in one private file', async () => {
  const path = await newPath('keys/key')
  const keys = await Promise.all(Array.from({ length: 8 }, () => deviceKeyFile(path)))
  expect(keys).toEqual(Array(8).fill(await deviceKeyFile(path)))
  expect(keys[0]).toHaveLength(32)
  expect(await readdir(dirname(path))).toEqual(['key'])
  if (process.platform !== 'win32') expect((await stat(path)).mode & 0o777).toBe(0o600)
})

it.each(['', 'a'.repeat(63), 'g'.repeat(64)])('refuses and keeps a file that contains "%s"', async (content) => {
  const path = await newPath('key')
  await writeFile(path, content)
  await expect(deviceKeyFile(path)).rejects.toMatchObject({ code: 'CLIENT_STORAGE_DAMAGED' })
  expect(await readFile(path, 'utf8')).toBe(content)
})

import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '../../../../scripts/vitest/temporary-directory.ts'
import { fileFolder } from '../../src/node.ts'

const directory = temporaryDirectory()

test('content whose first record cannot be written is removed, and that of a kept file stays', async () => {
  const storage = fileFolder(directory)
  const file = { hash: 'a'.repeat(64), size: 4, type: '', name: '' }
  const kept = { scope: 's', document: 'x', hash: file.hash, file, usedMs: 0 }
  const unwritable = { ...kept, usedMs: 1n as never }
  await expect(storage.put(unwritable, new Blob(['scan']))).rejects.toThrow()
  expect(readdirSync(directory)).toEqual([])
  await storage.put(kept, new Blob(['scan']))
  await expect(storage.put(unwritable, new Blob(['scan']))).rejects.toThrow()
  expect(await (await storage.content(kept))?.text()).toBe('scan')
})

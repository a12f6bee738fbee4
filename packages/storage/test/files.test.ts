import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { folderFiles } from '../src/files/folder.ts'
import { memoryFiles } from '../src/files/memory.ts'
import { testFileStore } from '../src/testing.ts'

const directory = temporaryDirectory()

testFileStore({ name: 'memory', runner: { describe, test }, open: async () => memoryFiles(), isShared: false })
testFileStore({
  name: 'folder',
  runner: { describe, test },
  open: async (place) => folderFiles(join(directory, place)),
  isShared: true,
})

describe('a folder', () => {
  test('is made with the first piece, and empty ones are removed', async () => {
    const path = join(directory, 'lazy')
    const files = folderFiles(path)
    expect(existsSync(path)).toBe(false)
    await files.write('a/b/c', Buffer.from('one'))
    await files.remove(['a/b/c'])
    expect(readdirSync(path)).toEqual([])
  })

  test('does not list what a crash left half-written', async () => {
    const path = join(directory, 'crashed')
    const files = folderFiles(path)
    await files.write('a/b', Buffer.from('one'))
    writeFileSync(join(path, 'a', '.new-1'), 'tw')
    const names: string[] = []
    for await (const { name } of files.list('')) names.push(name)
    expect(names).toEqual(['a/b'])
  })

  test('that cannot be written says so', async () => {
    const path = join(directory, 'file')
    writeFileSync(path, '')
    await expect(folderFiles(path).write('a', Buffer.from('one'))).rejects.toMatchObject({ code: 'STORE_IO' })
  })
})

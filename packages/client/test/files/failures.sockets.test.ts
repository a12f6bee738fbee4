/** The application learns when the storage of files fails. */
import { mkdtempSync, openAsBlob, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { openFiles } from '../../src/files.ts'

const content = Uint8Array.of(1, 2, 3)

async function start() {
  const client = (await startPeople({ files: 'memory:' })).client('ann')
  const storage = memoryFileStorage()
  const open = () => openFiles(client, { storage, limits: { retryMsMin: 10, retryMsMax: 100 } })
  return { client, storage, open }
}

test('a file whose content is gone before it was sent is not reported as saved', async () => {
  const { storage, open } = await start()
  vi.spyOn(storage, 'content').mockResolvedValue(undefined)
  const files = open()
  await files.add('plan', content)
  await expect(files.saved()).rejects.toMatchObject({
    code: 'CLIENT_REFUSED',
    message: expect.stringContaining('no longer on this device'),
  })
  expect(files.uploads.list).toMatchObject([{ document: 'plan', state: 'refused' }])
  await files.uploads.discard()
  await files.saved()
})

async function blobOnDisk() {
  const folder = mkdtempSync(join(tmpdir(), 'joinery-picked-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'scan')
  writeFileSync(path, content)
  return { path, blob: (await openAsBlob(path)) as Blob }
}

test.each([
  ['deleted', (path: string) => rmSync(path)],
  ['overwritten', (path: string) => writeFileSync(path, 'something else')],
])('a file is sent although its original is %s once it has been read', async (_, change) => {
  const { storage, open } = await start()
  const { path, blob } = await blobOnDisk()
  const { put } = storage
  vi.spyOn(storage, 'put').mockImplementationOnce((file, stored) => {
    change(path)
    return put(file, stored)
  })
  const files = open()
  const file = await files.add('plan', blob)
  await files.saved()
  expect(new Uint8Array(await (await files.read('plan', file)).arrayBuffer())).toEqual(content)
})

test('a file whose stored blob has become unreadable is refused', async () => {
  const { storage, open } = await start()
  const { path, blob } = await blobOnDisk()
  rmSync(path)
  vi.spyOn(storage, 'content').mockResolvedValue(blob)
  const files = open()
  await files.add('plan', content)
  await expect(files.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
})

test('the status shows a storage that cannot be listed, until it can', async () => {
  const { client, storage, open } = await start()
  const list = vi.spyOn(storage, 'list').mockRejectedValue(new Error('a bad sector'))
  open()
  await expect.poll(() => client.status.lastError?.message).toContain('a bad sector')
  list.mockRestore()
  await expect.poll(() => client.status.lastError).toBeUndefined()
})

test('an upload shows why its content cannot be read', async () => {
  const { client, storage, open } = await start()
  await expect.poll(() => client.status.online).toBe(true)
  const read = vi.spyOn(storage, 'content').mockRejectedValue(new Error('a bad sector'))
  const files = open()
  await files.add('plan', content)
  await expect.poll(() => files.uploads.list[0]?.error?.code).toBe('CLIENT_STORAGE')
  read.mockRestore()
  await files.saved()
})

test('a refusal that cannot be stored is tried again', async () => {
  const { storage, open } = await start()
  const { put } = storage
  let failures = 1
  vi.spyOn(storage, 'put').mockImplementation(async (file, blob) => {
    if (file.upload?.refusal !== undefined && failures-- > 0) throw new Error('the disk is full')
    await put(file, blob)
  })
  const files = open()
  await files.add('not/an id\n', content)
  await expect(files.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  expect(failures).toBe(-1)
})

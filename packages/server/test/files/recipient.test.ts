/**
 * The pieces of an unfinished upload count only for the document that they were sent to, with or without a clean-up.
 */
import { migrate } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { claimFiles } from '../../src/features/files/marks.ts'
import { folderOfFile } from '../../src/features/files/pieces.ts'
import { RECORD } from '../../src/features/files/record.ts'
import type { FileUpload } from '../../src/features/files/types.ts'
import { caller, type FileServer, fileServer, hashOf } from './file-server.ts'

const file = Buffer.from('three short pieces')
const key = { tenant: caller.tenant, id: 'plan' }
const record = folderOfFile(key, hashOf(file)) + RECORD
const LAST = file.length - 1
const NOTHING = { code: 'UPLOAD_ELSEWHERE', extra: { received: 0 } }

function start() {
  const clock = { nowMs: 1_800_000_000_000 }
  const limits = { filePieceBytesMax: 8, filesTenantBytesMax: file.length }
  const parts = { store: memoryStore(), files: memoryFiles(() => clock.nowMs), clock, limits }
  // This server has another place, so its deletions leave the pieces as they are.
  const other = fileServer({ ...parts, files: memoryFiles() })
  const remove = () => other.service.remove(caller, 'plan')
  return { ...parts, parts, server: fileServer(parts), remove, create: () => other.write('plan', [file]) }
}

function send(server: FileServer, from: number, to: number, more: Partial<FileUpload> & { subject?: string } = {}) {
  const content = (async function* () {
    yield file.subarray(from, to)
  })()
  const { subject, ...upload } = more
  const sender = { ...caller, ...(subject && { subject, role: 'writer' as const }) }
  return server.files.upload(sender, 'plan', { hash: hashOf(file), size: file.length, from, content, ...upload })
}

async function expectNeedsAllBytes(server: FileServer): Promise<void> {
  await expect(send(server, LAST, file.length)).rejects.toMatchObject(NOTHING)
  await expect(server.read('plan', file)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
  expect(await send(server, 0, 8)).toMatchObject({ received: 8, complete: false })
  await send(server, 8, file.length)
  expect(await server.read('plan', file)).toEqual(file)
}

test.each(['before', 'after'])('pieces from %s the creation of a document end with it', async (when) => {
  const { server, store, create, remove } = start()
  if (when === 'after') await create()
  await send(server, 0, LAST)
  await create()
  await remove()
  await expect(send(server, LAST, file.length)).rejects.toMatchObject(NOTHING)
  await create()
  await expectNeedsAllBytes(server)
  expect(await store.values('own/file-recipient/')).toEqual([])
})

test('pieces that arrive after a deletion do not join an upload to the next document', async () => {
  const { server, create, remove } = start()
  await create()
  async function* content() {
    await remove()
    await create()
    await send(server, 0, 8)
    yield file.subarray(0, LAST)
  }
  await expect(server.send('plan', file, content())).rejects.toMatchObject({ code: 'INCARNATION_MISMATCH' })
  expect(await server.send('plan', file, [])).toMatchObject({ received: 8 })
})

test('a request that began before a document existed ends with its deletion', async () => {
  const { server, create, remove } = start()
  async function* content() {
    await create()
    await remove()
    await create()
    yield file
  }
  await expect(server.send('plan', file, content())).rejects.toMatchObject({ code: 'GONE' })
  await expectNeedsAllBytes(server)
})

test('only its sender continues an upload that began before the document existed', async () => {
  const { server, create } = start()
  await send(server, 0, 8, { subject: 'user:ann' })
  await create()
  await expect(send(server, 8, LAST, { subject: 'user:ben' })).rejects.toMatchObject(NOTHING)
  await send(server, 8, LAST, { subject: 'user:ann' })
  expect(await send(server, LAST, file.length, { subject: 'user:ben' })).toMatchObject({ complete: true })
})

test('pieces of a document that a restore has lost do not count for another one with its id', async () => {
  const { server, parts, store, files, clock, create } = start()
  const restored = memoryStore()
  await migrate({ from: store, to: restored, nowMs: clock.nowMs })
  await create()
  await send(server, 0, LAST)
  await claimFiles(files, restored.identity.storeId)
  const successor = fileServer({ ...parts, store: restored })
  await successor.write('plan', [file])
  await expectNeedsAllBytes(successor)
})

test('a file that names a lost incarnation does not go to another one', async () => {
  const { server, create } = start()
  await send(server, 0, file.length, { incarnation: 'lost' })
  await create()
  await expect(server.read('plan', file)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
})

test('pieces that have lost their record are still the file, but only for their own document', async () => {
  const { server, files, create, remove } = start()
  await server.add('plan', file)
  await files.remove([record])
  expect(await server.send('plan', file, [])).toMatchObject({ complete: true })
  await files.remove([record])
  await remove()
  await create()
  await expectNeedsAllBytes(server)
})

test.each([false, true])(
  'pieces without a note, as earlier releases leave them; deleted since: %s',
  async (isDeleted) => {
    const { server, store, create, remove } = start()
    await create()
    await send(server, 0, LAST)
    for (const { name } of await store.values('own/file-recipient/')) await store.setValue(name, undefined)
    if (isDeleted) {
      await remove()
      await create()
      await expectNeedsAllBytes(server)
    } else expect(await send(server, LAST, file.length)).toMatchObject({ complete: true })
  },
)

test('the note of an abandoned upload is removed with it', async () => {
  const { server, store } = start()
  await send(server, 0, LAST)
  await server.pass(31)
  expect(await store.values('own/file-recipient/')).toEqual([])
})

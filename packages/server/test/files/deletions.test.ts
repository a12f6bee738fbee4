/** Documents that are created again before the collector has seen their deletion. */
import { migrate } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { expectedFiles, listServedFiles, missingFiles } from '../../src/features/files/expected-files.ts'
import { folderOfFile } from '../../src/features/files/pieces.ts'
import { type FileRecord, readRecord, writeRecord } from '../../src/features/files/record.ts'
import { caller, fileServer, hashOf, namesIn } from './file-server.ts'

const contract = Buffer.from('contract')
const folder = folderOfFile({ tenant: caller.tenant, id: 'plan' }, hashOf(contract))

/** Returns a server with a new document that refers to the file of the deleted one. */
async function recreated(changes: Partial<FileRecord> = {}) {
  const clock = { nowMs: 1_800_000_000_000 }
  const [store, files] = [memoryStore(), memoryFiles(() => clock.nowMs)]
  const server = fileServer({ store, files, clock })
  await server.add('plan', contract)
  await writeRecord(files, folder, { ...((await readRecord(files, folder)) as FileRecord), ...changes })
  // This server has another place, so the deletion leaves the record as it is.
  const other = fileServer({ store, files: memoryFiles(() => clock.nowMs), clock })
  await other.service.remove(caller, 'plan')
  await other.write('plan', [contract])
  return { server: fileServer({ store, files, clock }), files, store }
}

test('a reference does not bring back the file of an earlier incarnation', async () => {
  const { server, files } = await recreated()
  await expect(server.read('plan', contract)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
  await server.pass(1)
  await expect(server.read('plan', contract)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
  await server.pass(7)
  expect((await namesIn(files)).join()).not.toContain(hashOf(contract))
})

test('the file of an earlier incarnation comes back with its content, not with its hash', async () => {
  const { server } = await recreated()
  expect(await server.send('plan', contract, [])).toMatchObject({ received: 0, complete: false })
  await server.send('plan', contract)
  await server.pass(31)
  expect(await server.read('plan', contract)).toEqual(contract)
})

test('a search repairs an older record that has replaced that of the last upload', async () => {
  const { server, files } = await recreated()
  const older = (await readRecord(files, folder)) as FileRecord
  await server.send('plan', contract)
  await writeRecord(files, folder, older)
  await server.pass(31)
  expect(await server.read('plan', contract)).toEqual(contract)
})

test('a file that ended with its document is not expected', async () => {
  expect(await expectedFiles((await recreated()).store, {}).next()).toMatchObject({ done: true })
})

test('a late reference to a removed file is noticed, until the document is deleted', async () => {
  const clock = { nowMs: 1_800_000_000_000 }
  const [store, files] = [memoryStore(), memoryFiles(() => clock.nowMs)]
  const server = fileServer({ store, files, clock })
  await server.add('plan', contract)
  await server.write('plan', [])
  await server.pass(0)
  await server.pass(31)
  expect(await expectedFiles(store, {}).next()).toMatchObject({ done: true })
  await server.write('plan', [contract])
  const { value } = await expectedFiles(store, {}).next()
  expect(await missingFiles(files, value ? [value] : [])).toMatchObject([{ hash: hashOf(contract) }])
  await server.service.remove(caller, 'plan')
  await expect.poll(() => store.values('own/file-list/')).toEqual([])
})

/** Returns a store that has lost the document to which the file in its place was added. */
async function restored() {
  const clock = { nowMs: 1_800_000_000_000 }
  const files = memoryFiles(() => clock.nowMs)
  const from = memoryStore()
  const original = fileServer({ store: from, files, clock })
  for (let i = 0; i < 8; i += 1) await original.write('plan', [Buffer.from([i])])
  await original.add('plan', contract)
  clock.nowMs += 1
  const store = memoryStore()
  return { store, original: from, server: fileServer({ store, files, clock }) }
}

test('a deletion ends a file from before a restore, although its version is higher', async () => {
  const { server } = await restored()
  await server.write('plan', [])
  await server.service.remove(caller, 'plan')
  await server.write('plan', [contract])
  await expect(server.read('plan', contract)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
})

test('another document with the id of a lost one gets its file only with the content', async () => {
  const { server, store } = await restored()
  expect(await server.send('plan', contract, [])).toMatchObject({ complete: false })
  await server.write('plan', [contract])
  await listServedFiles(store, server.place, { nowMs: 0 })
  await server.pass(1)
  expect(await server.send('plan', contract, [])).toMatchObject({ complete: false })
  await expect(server.read('plan', contract)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
  await server.send('plan', contract)
  expect(await server.read('plan', contract)).toEqual(contract)
})

test('a lost document that comes back has its file, and a server lists it at its start', async () => {
  const { server, store, original } = await restored()
  await migrate({ from: original, to: store, nowMs: 0 })
  expect(await server.read('plan', contract)).toEqual(contract)
  server.files.check?.()
  await expect.poll(async () => (await expectedFiles(store, {}).next()).value).toMatchObject({ document: 'plan' })
})

test('a file does not go into an incarnation that began during its upload', async () => {
  const { server, store } = await recreated()
  const { incarnation } = (await store.head({ tenant: caller.tenant, id: 'plan' }))!
  async function* content() {
    await server.service.remove(caller, 'plan')
    await server.write('plan', [contract])
    yield contract
  }
  const file = { hash: hashOf(contract), size: contract.length, from: 0, content: content(), incarnation }
  await expect(server.files.upload(caller, 'plan', file)).rejects.toMatchObject({ code: 'INCARNATION_MISMATCH' })
  await expect(server.read('plan', contract)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
})

test('a file that an earlier release may have added again stays, and gets a version', async () => {
  const { server, files } = await recreated({ version: undefined })
  expect(await server.read('plan', contract)).toEqual(contract)
  await server.pass(31)
  expect(await server.read('plan', contract)).toEqual(contract)
  expect(await readRecord(files, folder)).toHaveProperty('version')
})

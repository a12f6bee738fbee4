/** Copies of a store that cannot be told from the original, and that use its place for files. */
import { migrate } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import type { FileStore, Store } from '@joinery/sync'
import { beforeEach, expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { claimFiles } from '../../src/features/files/marks.ts'
import { caller, type FileServer, fileServer, hashOf, namesIn, storeWith } from './file-server.ts'

const [contract, later] = [Buffer.from('contract'), Buffer.from('later')]
const clock = { nowMs: 1_800_000_000_000 }
let files: FileStore
let store: Store
let original: FileServer

const standingOf = ({ lines }: FileServer): unknown => lines.findLast(({ standing }) => standing)?.standing

/** Serves a copy with everything that the store knows about its files. */
async function clone(storeId = store.identity.storeId, place = files): Promise<FileServer> {
  const copy = memoryStore()
  await migrate({ from: store, to: copy, nowMs: clock.nowMs })
  for (const { name, value } of await store.values('own/file')) await copy.setValue(name, value)
  return fileServer({ store: storeWith(copy, { identity: { ...store.identity, storeId } }), files: place, clock })
}

beforeEach(async () => {
  files = memoryFiles(() => clock.nowMs)
  store = memoryStore()
  original = fileServer({ store, files, clock })
  await original.add('plan', contract)
  await original.files.collect()
})

test('a clone that has fallen behind removes nothing', async () => {
  const copy = await clone()
  await original.add('trip', later)
  await original.files.collect()
  await copy.service.remove(caller, 'plan')
  await copy.pass(31)
  await original.files.collect()
  expect([await original.read('plan', contract), await original.read('trip', later)]).toEqual([contract, later])
  expect([standingOf(original), standingOf(copy)]).toEqual(['forked', 'forked'])
})

test.each([
  ['the same id', undefined],
  ['another id and the same mount', 'copy'],
])('a clone with %s that is ahead destroys nothing at once, and the original stops it', async (_, storeId) => {
  const copy = await clone(storeId)
  copy.files.check()
  await copy.files.collect()
  await copy.service.remove(caller, 'plan')
  await copy.pass(6)
  expect(await original.read('plan', contract)).toEqual(contract)
  await original.files.collect()
  await copy.pass(31)
  expect([standingOf(original), standingOf(copy)]).toEqual(['forked', 'forked'])

  await claimFiles(files, store.identity.storeId)
  await original.send('plan', later)
  await original.pass(31)
  expect(await original.read('plan', contract)).toEqual(contract)
  await expect(original.read('plan', later)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
})

test('a copy does not take over a place behind a link', async () => {
  const copy = await clone('copy', { ...files, isLink: async () => true })
  copy.files.check()
  await copy.service.remove(caller, 'plan')
  await copy.pass(31)
  await original.files.collect()
  expect([standingOf(original), standingOf(copy)]).toEqual([undefined, 'foreign'])
})

test('a failure between the writes of a token is not taken for a clone', async () => {
  const failing = { ...files, write: () => Promise.reject(new Error('the disk failed')) }
  await expect(fileServer({ store, files: failing, clock }).files.collect()).rejects.toThrow('the disk failed')
  await original.files.collect()
  expect(standingOf(original)).toBeUndefined()
})

test('a file that is held after a deletion comes back only with its content', async () => {
  await original.service.remove(caller, 'plan')
  await original.files.collect()
  await original.write('plan', [contract])
  expect((await namesIn(files)).join()).toContain(hashOf(contract))
  expect(await original.send('plan', contract, [])).toMatchObject({ received: 0, complete: false })
  await original.send('plan', contract)
  await original.pass(31)
  expect(await original.read('plan', contract)).toEqual(contract)
})

/** A store removes files only from a place that is provably its own. In every doubt it serves them and warns. */
import { memoryStore } from '@joinery/storage/memory'
import type { FileStore, Store } from '@joinery/sync'
import { beforeEach, describe, expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { claimFiles } from '../../src/features/files/marks.ts'
import { setFilesPlace } from '../../src/features/files/place.ts'
import { caller, type FileServer, fileServer, hashOf, namesIn, storeWith } from './file-server.ts'

const [used, unused, other] = [Buffer.from('used'), Buffer.from('unused'), Buffer.from('other')]
const clock = { nowMs: 1_800_000_000_000 }
let files: FileStore
let store: Store
let first: FileServer

const start = (on: Store, place = files): FileServer => fileServer({ store: on, files: place, clock })
const has = async (file: Buffer): Promise<boolean> => (await namesIn(files)).some((name) => name.includes(hashOf(file)))
const standingOf = ({ lines }: FileServer): unknown => lines.findLast(({ standing }) => standing)?.standing

/** The same data under another id, as after a copy or a failover. */
const copyOf = (original: Store): Store => storeWith(original, { identity: { storeId: 'copy', continuous: false } })

async function removeMarks(): Promise<void> {
  await files.remove((await namesIn(files)).filter((name) => name.startsWith('joinery-stores/')))
}

beforeEach(async () => {
  files = memoryFiles(() => clock.nowMs)
  store = memoryStore()
  first = start(store)
  await first.add('plan', used)
  await first.send('plan', unused)
})

test('a removal is logged and counted, and foreign content is reported', async () => {
  for (const name of ['readme.txt', 'music/record']) await files.write(name, other)
  await first.pass(31)
  expect(first.lines).toContainEqual(
    expect.objectContaining({ tenant: 'acme', document: 'plan', hash: hashOf(unused), bytes: 6, reason: 'unused' }),
  )
  expect(first.lines).toContainEqual(expect.objectContaining({ count: 2, examples: ['music/record', 'readme.txt'] }))
  expect(await first.metrics.text()).toContain('joinery_files_removed_total{reason="unused"} 1\n')
  expect([await has(used), await has(unused)]).toEqual([true, false])
})

test('an empty store on the place of another removes nothing, and does not hinder the owner', async () => {
  await first.pass(0)
  const wrong = start(memoryStore())
  await wrong.write('plan', [])
  await wrong.service.remove(caller, 'plan')
  await wrong.pass(31)
  expect([await has(used), await has(unused), standingOf(wrong)]).toEqual([true, true, 'foreign'])
  expect(await wrong.metrics.text()).toContain('joinery_files_removal_paused 1\n')
  await first.pass(0)
  expect(await has(unused)).toBe(false)
})

test('while two stores write to one place neither removes files, until one claims it', async () => {
  const second = start(memoryStore())
  await second.add('plan', other)
  await first.pass(31)
  await second.pass(31)
  expect([await has(other), await has(unused)]).toEqual([true, true])
  expect([standingOf(first), standingOf(second)]).toEqual(['shared', 'foreign'])
  expect(await claimFiles(files, store.identity.storeId)).toBe(1)
  await first.pass(29)
  expect(await has(unused)).toBe(true)
  await first.pass(2)
  expect([await has(used), await has(unused)]).toEqual([true, false])
})

describe('a store with a new id', () => {
  test('keeps the place beside it', async () => {
    const moved = start(copyOf(store))
    moved.files.check()
    await moved.pass(31)
    expect([await has(used), await has(unused), standingOf(moved)]).toEqual([true, false, undefined])
  })

  test('only serves from a place that the original may still use', async () => {
    await setFilesPlace(store, 's3://files/')
    await first.files.collect()
    const copy = start(copyOf(store))
    copy.files.check()
    expect(await copy.read('plan', used)).toEqual(used)
    await copy.service.remove(caller, 'plan')
    await copy.pass(31)
    expect([await has(used), standingOf(copy)]).toEqual([true, 'foreign'])
  })
})

describe('a place without marks', () => {
  test('is adopted by the store that has the documents of its files', async () => {
    await removeMarks()
    await first.pass(31)
    expect([await has(used), await has(unused), standingOf(first)]).toEqual([true, false, undefined])
  })

  test('is not adopted by a store with other documents of the same name, even if it adds files', async () => {
    await removeMarks()
    const wrong = start(memoryStore())
    await wrong.add('plan', other)
    await wrong.pass(31)
    expect([await has(used), await has(unused), standingOf(wrong)]).toEqual([true, true, 'unmarked'])
  })
})

test('a place that has lost its content is reported, also after new uploads', async () => {
  const unmounted = start(store, memoryFiles())
  await unmounted.add('trip', other)
  await unmounted.files.collect()
  expect(standingOf(unmounted)).toBe('missing')
  await first.pass(31)
  expect(await has(unused)).toBe(false)
})

describe('files are kept', () => {
  const broken = (members: Partial<Store>): FileServer => start(storeWith(store, members))

  test('if their document cannot be read, while those of other documents are removed', async () => {
    await first.write('trip', [])
    await first.send('trip', other)
    const server = broken({
      log: (key, options) => (key.id === 'plan' ? Promise.reject(new Error('damaged')) : store.log(key, options)),
    })
    await server.pass(31)
    expect([await has(used), await has(unused), await has(other)]).toEqual([true, true, false])
    expect(server.lines.at(-1)).toMatchObject({ count: 2, message: expect.stringContaining('could not be read') })
  })

  test('if their document cannot be read, while abandoned uploads before and after them are removed', async () => {
    for (const id of 'abcdefgh') await first.send(id, other, [other.subarray(0, 2)])
    const server = broken({ log: () => Promise.reject(new Error('damaged')) })
    await server.pass(31)
    expect([await has(used), await has(unused), await has(other)]).toEqual([true, true, false])
  })

  test('if their document is missing without a deletion', async () => {
    const server = broken({ head: async () => undefined })
    await server.pass(31)
    expect([await has(used), await has(unused)]).toEqual([true, true])
    expect(server.lines.at(-1)).toMatchObject({ count: 2, message: expect.stringContaining('missing from the store') })
  })

  test('if their record is damaged', async () => {
    for (const name of await namesIn(files)) if (name.endsWith('/record')) await files.write(name, Buffer.from('{"ten'))
    await first.pass(31)
    expect([await has(used), await has(unused)]).toEqual([true, true])
  })
})

/** A version is named while the collector is about to remove a file that only this version refers to. */
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import { expect, onTestFinished, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { caller, DAY_MS, fileServer, storeWith } from './file-server.ts'

const file = Buffer.from('contract')

test.each([
  ['before it takes the lock of the file', false],
  ['while it holds the lock', true],
])('a version keeps its file if it is named while the collector reads the others, %s', async (_, isLocked) => {
  const clock = { nowMs: 1_800_000_000_000 }
  const [store, files] = [memoryStore(), memoryFiles(() => clock.nowMs)]
  const meanwhile: (() => Promise<unknown>)[] = []
  const log: Store['log'] = async (key, options) => {
    if (isCompanionTenant(key.tenant)) await meanwhile.shift()?.()
    return store.log(key, options)
  }
  const server = fileServer({ store: storeWith(store, { log }), files, clock, keepsVersions: true })
  onTestFinished(() => server.service.drain())
  const name = async (version: number) => server.service.versions?.name(caller, 'plan', { name: 'Signed', version })
  await server.add('plan', file)
  await name((await server.write('plan', [])).version)
  await server.pass(29)
  clock.nowMs += 2 * DAY_MS

  // After an edit, the collector reads everything again under the lock.
  if (isLocked) meanwhile.push(() => server.write('plan', [Buffer.from('other')]))
  meanwhile.push(() => name(1))
  expect(await server.files.collect()).toMatchObject({ removed: 0 })
  expect(meanwhile).toEqual([])
  await server.pass(31)
  expect(await server.read('plan', file)).toEqual(file)
})

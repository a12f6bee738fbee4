/** Time counts towards a removal only while devices can reach this store and bring references back. */
import { migrate } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { claimFiles } from '../../src/features/files/marks.ts'
import { endServicePeriod } from '../../src/features/files/service-period.ts'
import { caller, DAY_MS, fileServer, hashOf, namesIn, storeWith } from './file-server.ts'

const [unused, deleted, abandoned] = [Buffer.from('unused'), Buffer.from('deleted'), Buffer.from('abandoned')]

/** Three files, each two days from its removal. */
async function start() {
  const clock = { nowMs: 1_800_000_000_000 }
  const parts = { store: memoryStore(), files: memoryFiles(() => clock.nowMs), clock }
  const server = fileServer(parts)
  await server.add('trip', deleted)
  await server.write('plan', [])
  await server.send('plan', unused)
  await server.send('plan', abandoned, [abandoned.subarray(0, 2)])
  await server.pass(23)
  await server.service.remove(caller, 'trip')
  await server.pass(5)
  const kept = async (): Promise<string[]> => {
    const names = (await namesIn(parts.files)).join()
    return [unused, deleted, abandoned].filter((file) => names.includes(hashOf(file))).map(String)
  }
  return { ...parts, parts, server, kept }
}

type Start = Awaited<ReturnType<typeof start>>

const events: Record<string, (at: Start) => Promise<Start['server']>> = {
  async 'a long pause'({ parts, clock }) {
    clock.nowMs += 4 * DAY_MS
    return fileServer(parts)
  },
  async 'a suspended machine'({ server, parts, clock }) {
    await server.files.collectWhenDue()
    clock.nowMs += 4 * DAY_MS
    await server.files.collectWhenDue()
    return fileServer(parts)
  },
  async 'a new id'({ parts, store }) {
    const server = fileServer({
      ...parts,
      store: storeWith(store, { identity: { storeId: 'new', continuous: false } }),
    })
    server.files.check()
    return server
  },
  async 'an import'({ parts, store }) {
    await endServicePeriod(store)
    return fileServer(parts)
  },
  async 'a claim'({ server, files, store }) {
    await claimFiles(files, store.identity.storeId)
    return server
  },
}

test.each(Object.keys(events))('all countdowns start again after %s', async (name) => {
  const at = await start()
  const server = await events[name]!(at)
  await server.pass(6)
  expect(await at.kept()).toEqual(['unused', 'deleted', 'abandoned'])
  await server.pass(23)
  expect(await at.kept()).toEqual(['unused', 'abandoned'])
  await server.pass(2)
  expect(await at.kept()).toEqual([])
})

test('they continue after a short pause', async () => {
  const { parts, clock, kept } = await start()
  clock.nowMs += DAY_MS
  await fileServer(parts).pass(2)
  expect(await kept()).toEqual([])
})

test('after a set-back, a brief reference counts although its version is lower than that of the record', async () => {
  const { store, files, clock, server, kept } = await start()
  const earlier = memoryStore()
  await migrate({ from: store, to: earlier, nowMs: clock.nowMs })
  for (const each of [abandoned, unused, deleted, abandoned]) await server.write('plan', [each])
  await server.pass(0)
  await claimFiles(files, earlier.identity.storeId)
  const restored = fileServer({ store: earlier, files, clock })
  await restored.pass(20)
  await restored.write('plan', [unused])
  await restored.write('plan', [])
  await restored.pass(20)
  expect(await kept()).toEqual(['unused'])
})

/** The margins by which several servers can exceed a tenant's limits, as the deployment guide states them. */
import { memoryStore } from '@joinery/storage/memory'
import type { Store, StoredUse } from '@joinery/sync'
import { expect, test } from 'vitest'
import { StorageUse } from '../../src/features/quotas/storage-use.ts'
import type { TenantLimits } from '../../src/features/quotas/types.ts'

const MEASURING_MS = 50

/** Two servers on one store. Each write adds `more`. */
async function twoServers(limits: TenantLimits, more: StoredUse) {
  const clock = { ms: 0 }
  const stored = { documents: 0, bytes: 0 }
  const store: Store = {
    ...memoryStore(),
    watch: () => () => undefined,
    async usage(tenant) {
      if (tenant !== 'acme') return { documents: 0, bytes: 0 }
      clock.ms += MEASURING_MS
      return { ...stored }
    },
  }
  const options = { store, nowMs: () => clock.ms }
  const [here, there] = [new StorageUse(options), new StorageUse(options)]
  // The duration of a server's first measurement is ignored.
  for (const server of [there, there, here, here]) await server.measure('acme')
  const write = async (server: StorageUse): Promise<boolean> => {
    if (await server.excess('acme', limits, more)) return false
    stored.documents += more.documents
    stored.bytes += more.bytes
    server.add('acme', more)
    const other = server === here ? there : here
    other.changedElsewhere('acme')
    return true
  }
  return { clock, stored, here, there, write }
}

test('servers that take turns create exactly as many documents as the limit allows', async () => {
  const { here, there, write } = await twoServers({ documents: 3 }, { documents: 1, bytes: 1 })
  for (const server of [here, there, here]) expect(await write(server)).toBe(true)
  for (const server of [there, here]) expect(await write(server)).toBe(false)
})

test('documents exceed the limit only by those that are created at the same moment', async () => {
  const { stored, here, there, write } = await twoServers({ documents: 1 }, { documents: 1, bytes: 1 })
  await Promise.all([write(here), write(there)])
  for (const server of [there, here]) expect(await write(server)).toBe(false)
  expect(stored.documents).toBe(2)
})

test("another server's bytes count after twenty times the duration of a measurement", async () => {
  const { clock, here, there, write } = await twoServers({ bytes: 1_000 }, { documents: 0, bytes: 10 })
  for (let i = 0; i < 100; i += 1) expect(await write(there)).toBe(true)
  expect(await write(there)).toBe(false)
  clock.ms += 20 * MEASURING_MS - 1
  const restingMs = clock.ms
  expect(await write(here)).toBe(true)
  expect(clock.ms).toBe(restingMs)
  clock.ms += 1
  // This write starts the measurement, and does not wait for it.
  expect(await write(here)).toBe(true)
  await expect
    .poll(() => here.excess('acme', { bytes: 1_000 }, { documents: 0, bytes: 10 }))
    .toMatchObject({ limit: 'bytes' })
})

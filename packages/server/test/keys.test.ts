/** The key ring: what keys are limited to, and when they end. */
import { createHash } from 'node:crypto'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { type KeyRing, type NewKey, openKeyRing } from '../src/keys.ts'

const DAY_MS = 86_400_000

let bytes = 0
const random = (count: number): Uint8Array => {
  bytes += 1
  return new Uint8Array(count).fill(bytes)
}

const ringOn = (store: Store): Promise<KeyRing> => openKeyRing({ store, random, now: Date.now })
const inDays = (days: number): string => new Date(Date.now() + days * DAY_MS).toISOString()

describe('a key that expires', () => {
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => void vi.useRealTimers())

  test.each([1, 90])(
    'after %i days, does so then and not before, also where it was made by another process',
    async (days) => {
      const store = memoryStore()
      const maker = await ringOn(store)
      const { key, id } = await maker.create({ tenant: 'acme', name: '', expiresAt: inDays(days) })
      const ring = await ringOn(store)
      let told = 0
      ring.watch(() => {
        told += 1
      })
      // Without yielding: a repeating timer that another file left in this worker would move to the fake clock.
      vi.advanceTimersByTime(days * DAY_MS - 1)
      expect(ring.check(key, 'acme')).toMatchObject({ verdict: 'granted', id })
      expect(ring.admits(id)).toBe(true)
      const before = told
      vi.advanceTimersByTime(1)
      expect(told).toBe(before + 1)
      expect(ring.check(key, 'acme')).toEqual({ verdict: 'unknown' })
      expect(ring.admits(id)).toBe(false)
      expect(ring.required(), 'the end of the last key does not open the server').toBe(true)
      expect(vi.getTimerCount()).toBe(0)
    },
  )

  test.each(['yesterday', '2020-01-01T00:00:00Z', ''])('cannot be made to expire at %j', async (expiresAt) => {
    const ring = await ringOn(memoryStore())
    await expect(ring.create({ tenant: 'acme', name: '', expiresAt })).rejects.toThrow(RangeError)
    expect(ring.required()).toBe(false)
  })
})

test('the record has the limits of a key, and nothing else for a key without any', async () => {
  const store = memoryStore()
  const ring = await ringOn(store)
  const limits = { role: 'reader', documents: ['plans/*'], node: 'kiosk', expiresAt: inDays(90) } as const
  await ring.create({ tenant: 'acme', name: 'all' })
  await ring.create({ tenant: 'acme', name: 'few', ...limits })
  const records = (await ringOn(store)).list('acme').map(({ id, createdAt, ...rest }) => rest)
  expect(records).toHaveLength(2)
  expect(records).toContainEqual({ tenant: 'acme', name: 'all' })
  expect(records).toContainEqual({ tenant: 'acme', name: 'few', ...limits })
})

test.each([{ role: 'reader' }, { documents: ['plans/*'] }, { node: 'kiosk' }] as const)(
  'a key limited to %j does not open what belongs to all tenants',
  async (limits) => {
    const ring = await ringOn(memoryStore())
    const { key } = await ring.create({ tenant: 'acme', name: '', ...limits })
    expect(ring.check(key, 'acme').verdict).toBe('granted')
    expect(ring.isValid(key)).toBe(false)
  },
)

test('releases that do not know limits find no hash of a limited key', async () => {
  const store = memoryStore()
  const ring = await ringOn(store)
  const hashIn = async ({ id, key }: NewKey): Promise<boolean> => {
    const { hash } = JSON.parse((await store.value(`key/${id}`)) as string) as { hash: string }
    return hash === createHash('sha256').update(key).digest('hex')
  }
  expect(await hashIn(await ring.create({ tenant: 'acme', name: '' }))).toBe(true)
  const limits = [{ role: 'reader' }, { documents: ['plans/*'] }, { node: 'kiosk' }, { expiresAt: inDays(1) }] as const
  for (const limit of limits)
    expect(await hashIn(await ring.create({ tenant: 'acme', name: '', ...limit }))).toBe(false)
})

test('a key is revoked with its names, also if it was revoked before', async () => {
  const store = memoryStore()
  const ring = await ringOn(store)
  const { id, key } = await ring.create({ tenant: 'acme', name: 'user:ben', node: 'bens-phone' })
  await ring.revoke(id)
  await ring.revoke(id, { isErased: true })
  expect(JSON.stringify(await store.values(''))).not.toContain('ben')
  expect(ring.check(key, 'acme')).toEqual({ verdict: 'unknown' })
})

test('a revocation by another server takes effect even if the first attempt to read it fails', async () => {
  const store = memoryStore()
  const other = await ringOn(store)
  const { key, id } = await other.create({ tenant: 'acme', name: '' })
  const ring = await ringOn(store)
  await other.revoke(id)
  vi.spyOn(store, 'values').mockRejectedValueOnce(new Error('connection lost'))
  await expect(ring.refresh()).rejects.toThrow('connection lost')
  await ring.refresh()
  expect(ring.isValid(key)).toBe(false)
})

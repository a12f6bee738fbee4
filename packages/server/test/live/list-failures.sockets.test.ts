/** Lists of documents catch up with another server although the store fails at first. */
import { sharedDocuments } from '@joinery/client'
import { keepOffline } from '@joinery/client/offline'
import { defineSchema } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { StoreError, type StoreEvent } from '@joinery/sync'
import { expect, test, vi } from 'vitest'
import { startPeople } from './people.ts'

test.each([
  ['head', { type: 'commit', key: { tenant: 'acme', id: 'plan' }, version: 1 }],
  ['documents', { type: 'gap' }],
] as const)('a failure of store.%s is logged, and the read is repeated', async (method, event) => {
  const store = memoryStore()
  // Each server needs a store object of its own.
  const sameData = new Proxy(store, {
    get(_, name) {
      const member: unknown = Reflect.get(store, name)
      return typeof member === 'function' ? member.bind(store) : member
    },
  })
  const other = await startPeople({ store: sameData })
  const listeners = new Set<(event: StoreEvent) => void>()
  store.watch = (listener) => {
    listeners.add(listener)
    return () => listeners.delete(listener)
  }
  const { client, logged } = await startPeople({ store })
  const shared = sharedDocuments(client('backend'))
  await expect.poll(() => shared.isLive).toBe(true)
  await other.call('backend', 'PUT', 'docs/plan', { type: 'lww', value: 1 })

  vi.spyOn(store, method).mockRejectedValueOnce(new StoreError('STORE_IO', 'the connection was lost'))
  for (const listener of listeners) listener(event)
  await expect.poll(() => shared.list).toMatchObject([{ id: 'plan' }])
  expect(logged.find((line) => line.includes('could not be brought up to date'))).toContain('acme')
})

test('a failure to date a revision is logged, and the document is still listed', async () => {
  const store = memoryStore()
  const { call, client, logged } = await startPeople({ store })
  await call('backend', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  vi.spyOn(store, 'log').mockRejectedValueOnce(new StoreError('STORE_IO', 'the connection was lost'))
  const collections = [{ prefix: 'p', schema: defineSchema({}) }]
  const offline = keepOffline(client('backend', { storage: memoryStore() }), { collections, bytesMax: 1e6 })
  await offline.refresh()
  expect(offline.status.documents).toBe(1)
  expect(logged.join()).toMatch(/last change.*plan/)
})

/** Tabs where something goes wrong while one takes over from another. */
import { defineSchema, orSet } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { type DocumentKey, StoreError } from '@joinery/sync'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { TabLeader } from '../../src/tabs/tab-leader.ts'
import { newOrigin, type Origin } from './origin.ts'
import { until } from './support.ts'

const schema = defineSchema({ tags: orSet<string>() })
let origin: Origin

beforeEach(() => {
  origin = newOrigin()
})
afterEach(() => origin.close())

/** What is there once all tabs are closed. */
async function kept(): Promise<unknown> {
  await origin.close()
  const doc = origin.openTab().open('doc', schema)
  await doc.ready
  return doc.toJSON()
}

it('keeps what is edited after the tab with the storage ended, though it opens only at the third attempt', async () => {
  const one = origin.openTab()
  await one.open('doc', schema).ready
  let attempts = 0
  const two = origin.openTab({
    async openStore() {
      attempts += 1
      if (attempts < 3) throw new StoreError('STORE_FULL', 'no room')
      return memoryStore(origin)
    },
  })
  const doc = two.open('doc', schema)
  await doc.ready
  const seen: unknown[] = []
  two.onStatus(() => seen.push(two.status.lastError?.code))
  await one.close()
  doc.change((root) => root.tags.add('late'))
  await doc.durable()
  expect(doc.status.durable).toBe(0)
  expect(seen).toContain('CLIENT_STORAGE_FULL')
  await until(() => two.status.lastError?.code !== 'CLIENT_STORAGE_FULL', 'well again')
  expect(await kept()).toEqual({ tags: ['late'] })
})

it('opens new tabs, for themselves, while the tab that is to have the storage cannot open it', async () => {
  const one = origin.openTab()
  await one.open('doc', schema).ready
  const two = origin.openTab({ openStore: () => Promise.reject(new StoreError('STORE_IO', 'lost')) })
  await two.open('doc', schema).ready
  await one.close()
  await until(() => two.status.lastError !== undefined, 'it says so')
  const three = origin.openTab()
  const doc = three.open('doc', schema)
  await doc.ready
  expect(three.status.storage.durable).toBe(false)
})

it('keeps what is edited after the tab with the document ended, though it cannot be read at first', async () => {
  const one = origin.openTab()
  await one.open('doc', schema).ready
  let toFail = 0
  const two = origin.openTab({
    async openStore() {
      const store = memoryStore(origin)
      const { head } = store
      return Object.assign(store, {
        async head(key: DocumentKey) {
          toFail -= 1
          if (toFail >= 0) throw new StoreError('STORE_IO', 'not now')
          return head.call(store, key)
        },
      })
    },
  })
  const doc = two.open('doc', schema)
  await doc.ready
  toFail = 2
  await one.close()
  doc.change((root) => root.tags.add('late'))
  await doc.durable()
  expect(await kept()).toEqual({ tags: ['late'] })
})

it('parks what is edited after the tab with the storage ended where that has another state by then, and says so', async () => {
  const other = newOrigin()
  const there = other.openTab().open('doc', schema)
  await there.ready
  there.change((root) => root.tags.add('another state'))
  await other.close()
  const one = origin.openTab()
  const before = one.open('doc', schema)
  await before.ready
  before.change((root) => root.tags.add('early'))
  await before.durable()
  const two = origin.openTab({ openStore: async () => memoryStore({ medium: other.medium }) })
  const doc = two.open('doc', schema)
  await until(() => doc.root.tags.has('early'), 'in both tabs')
  await one.close()
  doc.change((root) => root.tags.add('late'))
  await expect(doc.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  expect(doc.refused.list).toMatchObject([{ code: 'incarnation_mismatch' }])
  expect(doc.toJSON()).toEqual({ tags: ['another state'] })
})

it('keeps nobody out when the tab that could not open the storage is closed', async () => {
  const one = origin.openTab({ openStore: () => Promise.reject(new StoreError('STORE_FULL', 'no room')) })
  await expect(one.open('doc', schema).ready).rejects.toMatchObject({ code: 'CLIENT_STORAGE_FULL' })
  await one.close()
  const two = origin.openTab()
  await two.open('doc', schema).ready
  expect(two.status.storage.durable).toBe(true)
})

it('tells every tab what it may do, also the one that takes over', async () => {
  const at = await startPeople()
  const grant = (role: string) => at.call('backend', 'PUT', 'docs/doc/access/user:anna', { role })
  await at.call('backend', 'PUT', 'docs/doc', { type: 'doc', value: {} })
  await grant('writer')
  origin = newOrigin(at.url)
  const tabs = [origin.openTab({ auth: 'anna' }), origin.openTab({ auth: 'anna' })] as const
  const docs = tabs.map((tab) => tab.open('doc', schema))
  const rolesSeen = () => docs.map(({ access }) => access.role)
  await until(() => rolesSeen().join() === 'writer,writer', 'both may write')
  await grant('reader')
  await until(() => rolesSeen().join() === 'reader,reader', 'neither may')
  for (const doc of docs) {
    expect(() => doc.change((root) => root.tags.add('late'))).toThrow(
      expect.objectContaining({ code: 'CLIENT_READ_ONLY' }),
    )
  }
  await tabs[0].close()
  await grant('writer')
  await until(() => docs[1]?.access.role === 'writer', 'the other tab goes on')
})

it('says in every tab that edits wait for a limit, and sends them when it is raised', async () => {
  const at = await startPeople()
  await at.sync.tenantLimits.set({ tenant: 'acme', settings: { documents: 0 } })
  origin = newOrigin(at.url)
  const docs = [origin.openTab({ auth: 'anna' }), origin.openTab({ auth: 'anna' })].map((tab) =>
    tab.open('doc', schema),
  )
  for (const doc of docs) await doc.ready
  docs[1]?.change((root) => root.tags.add('late'))
  const errors = () => docs.map(({ status }) => status.lastError?.code as string | undefined)
  await until(() => errors().every((code) => code === 'CLIENT_QUOTA_EXCEEDED'), 'both say so')
  await at.sync.tenantLimits.set({ tenant: 'acme', settings: { documents: 1 } })
  await docs[1]?.saved()
  await until(() => errors().every((code) => code === undefined), 'both are well again')
})

it('closes the first leader of a tab that gets its storage late, and serves other tabs', async () => {
  // A leftover leader has no followers, so other tabs cannot notice it. It would keep observing every edit.
  const close = vi.spyOn(TabLeader.prototype, 'close')
  onTestFinished(() => close.mockRestore())
  let hasStorage = false
  const one = origin.openTab({ hasStorage: () => hasStorage })
  const doc = one.open('doc', schema)
  await doc.ready
  doc.change((root) => root.tags.add('early'))
  hasStorage = true
  await until(() => one.status.storage.durable, 'stored')
  const other = origin.openTab().open('doc', schema)
  await other.ready
  expect(other.toJSON()).toEqual({ tags: ['early'] })
  expect(close).toHaveBeenCalledOnce()
})

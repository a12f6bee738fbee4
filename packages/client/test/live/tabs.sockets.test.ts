/** Tabs that write to one storage. */
import { defineSchema, orSet } from '@joinery/core'
import { type DocumentKey, StoreError } from '@joinery/sync'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { fakeHost } from '../../../http-client/test/support/fake-host.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import { startTeam } from '../../../server/test/live/team.ts'
import type { DocOf } from '../../src/index.ts'
import { newOrigin, type Origin, type TabOptions } from './origin.ts'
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

async function openDoc(options?: TabOptions) {
  const doc = origin.openTab(options).open('doc', schema)
  await doc.ready
  return doc
}

const tagsOf = (doc: DocOf<typeof schema>) => doc.toJSON().tags?.toSorted().join()

it('merges a document that several tabs create at the same moment', async () => {
  const docs = [await openDoc(), await openDoc(), await openDoc()]
  for (const [i, doc] of docs.entries()) doc.change((root) => root.tags.add(`${i}`))
  await expect.poll(() => docs.map(tagsOf)).toEqual(['0,1,2', '0,1,2', '0,1,2'])
  expect(docs.map(({ status }) => status.pending)).toEqual([3, 3, 3])
})

it('stores an update once, although every tab receives it', async () => {
  const at = await startTeam()
  const ben = at.client('ben').open('doc', schema)
  await ben.ready
  ben.change((root) => root.tags.add('a'))
  await ben.saved()
  origin = newOrigin(at.url)
  const docs = [await openDoc({ auth: 'anna' }), await openDoc({ auth: 'anna' })]
  const store = origin.store()
  const entriesWith = async (tags: string) => {
    await until(() => docs.every((doc) => doc.status.connection === 'live' && tagsOf(doc) === tags))
    for (const doc of docs) await doc.durable()
    return (await store.head({ tenant: 'acme', id: '0/doc' }))?.version ?? 0
  }
  const before = await entriesWith('a')
  ben.change((root) => root.tags.add('b'))
  expect(await entriesWith('a,b')).toBe(before + 1)
})

it('shows other devices the latest presence of one tab, and the tabs none of their own', async () => {
  const at = await startPeople()
  origin = newOrigin(at.url)
  const ben = at.client('ben').open('doc', schema)
  const [one, two] = [await openDoc({ auth: 'anna' }), await openDoc({ auth: 'anna' })]
  const seen = () => [...ben.presence.others.values()].map(({ state }) => state)
  for (const [doc, state] of [
    [one, 'one'],
    [two, 'two'],
    [one, 'again'],
  ] as const) {
    doc.presence.set(state)
    await expect.poll(seen).toEqual([state])
  }
  expect([one.presence.others.size, two.presence.others.size]).toEqual([0, 0])
  await one.close()
  await expect.poll(seen).toEqual(['two'])
})

it('shows the presence of another user of the same device', async () => {
  const at = await startPeople()
  origin = newOrigin(at.url)
  const [anna, ben] = [await openDoc({ auth: 'anna', user: 'anna' }), await openDoc({ auth: 'ben', user: 'ben' })]
  ben.presence.set('ben')
  await expect.poll(() => [...anna.presence.others.values()].map(({ state }) => state)).toEqual(['ben'])
})

it('keeps what is edited although the log cannot be read at first', async () => {
  const one = origin.openTab()
  await one.open('doc', schema).ready
  let toFail = 0
  const two = origin.openTab({
    async openStore() {
      const store = origin.store()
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

it('stashes an edit that depends on one which another tab has discarded, and says so', async () => {
  const at = await startPeople()
  await at.call('backend', 'PUT', 'docs/doc', { type: 'doc', value: {} })
  await at.call('backend', 'PUT', 'docs/doc/access/user:anna', { role: 'reader' })
  const deaf = await openDoc({ misses: () => true })
  deaf.change((root) => root.tags.add('early'))
  await deaf.durable()
  const other = await openDoc({ url: at.url, auth: 'anna' })
  await until(() => other.status.refused > 0)
  await other.refused.discard('all')
  deaf.change((root) => root.tags.add('late'))
  await expect(deaf.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  for (const doc of [deaf, other]) {
    await expect.poll(() => doc.refused.list).toMatchObject([{ code: 'incarnation_mismatch' }])
    expect([doc.toJSON(), JSON.stringify(doc.refused.list).includes('late')]).toEqual([{}, true])
  }
})

it('keeps nobody out when the tab that could not open the storage is closed', async () => {
  const one = origin.openTab({ openStore: () => Promise.reject(new StoreError('STORE_FORMAT', 'too new')) })
  await expect(one.open('doc', schema).ready).rejects.toMatchObject({ code: 'CLIENT_STORAGE_DAMAGED' })
  await one.close()
  const two = origin.openTab()
  await two.open('doc', schema).ready
  expect(two.status.storage.durable).toBe(true)
})

it('tells every tab what it may do', async () => {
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

it('shares the edits of a tab that gets its storage late', async () => {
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
})

it('reports a tab that stops in the middle of a write, until it continues', async () => {
  const store = origin.store()
  const { commit } = store
  let resume: (() => void) | undefined
  store.commit = (written) =>
    new Promise<void>((resolve) => {
      resume = resolve
    }).then(() => commit(written))
  const paused = await openDoc({ openStore: async () => store })
  const host = fakeHost()
  const tab = origin.openTab({ host })
  const doc = tab.open('doc', schema)
  await doc.ready
  paused.change((root) => root.tags.add('a'))
  await until(() => resume !== undefined)
  doc.change((root) => root.tags.add('b'))
  await until(() => host.advance(1_000).then(() => tab.status.lastError?.code === 'CLIENT_STORAGE_LOCKED'))
  resume?.()
  await doc.durable()
  expect([tagsOf(doc), tab.status.lastError?.code === 'CLIENT_STORAGE_LOCKED']).toEqual(['a,b', false])
})

/** One document on a server whose store can be set back, and the devices of its people. */
import { defaultLiveLimits } from '@joinery/client'
import { defineSchema, defineSeed, list } from '@joinery/core'
import { migrate } from '@joinery/storage/archive'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import { ownValuePrefix, type Store, type StoreEvent } from '@joinery/sync'
import type { SyncServerOptions } from '../../src/embedded/options.ts'
import { foldStore } from '../../src/fold-store.ts'
import type { Grant } from '../../src/permissions/grant.ts'
import { openSocket } from '../live/harness.ts'
import { startPeople } from '../live/people.ts'

const schema = defineSchema({ items: list() })
const seed = defineSeed(schema, ({ items }) => items.push('seed'))
const PLAN = 'docs/plan'

/** `new id` is `joinery restore`. The others put back a copy of a database, with the server stopped or running. */
export type Restore = 'new id' | 'same id' | 'running'

async function copyOf(from: Store): Promise<Store> {
  const to = memoryStore()
  await migrate({ from, to, nowMs: Date.now() })
  for (const { name, value } of await from.values(`${ownValuePrefix}server/`)) await to.setValue(name, value)
  return to
}

/** A shared database, whose content can be replaced without a change of its identity. */
function database() {
  const listeners = new Set<(event: StoreEvent) => void>()
  const state = { content: memoryStore(), storeId: 'first', listeners }
  const store = new Proxy({} as Store, {
    get(_, name) {
      if (name === 'identity') return { storeId: state.storeId, continuous: true, seat: '1' }
      if (name === 'watch') {
        return (listener: (event: StoreEvent) => void) => {
          listeners.add(listener)
          return () => listeners.delete(listener)
        }
      }
      if (typeof Reflect.get(state.content, name) !== 'function') return undefined
      return (...given: unknown[]) => Reflect.get(state.content, name).apply(state.content, given)
    },
  })
  return Object.assign(state, { store })
}

export async function startSite(options: SyncServerOptions = {}) {
  const db = database()
  const media = new Map<string, MemoryMedium>()
  const start = () => startPeople({ ...options, store: db.store, sessionLimits: { retryAfterMs: 10 } })
  let backup = memoryStore()
  let server = await start()
  const restart = async (meanwhile?: () => unknown): Promise<void> => {
    await server.sync.close()
    await meanwhile?.()
    server = await start()
  }
  const connect = (who: string, idleDocumentMsMax = defaultLiveLimits.idleDocumentMsMax) => {
    media.set(who, media.get(who) ?? memoryMedium())
    const storage = memoryStore({ medium: media.get(who) as MemoryMedium })
    const limits = { connectRetryMsMin: 10, connectRetryMsMax: 100, idleDocumentMsMax }
    const client = server.client(who, { storage, limits, openSocket: () => openSocket(server.wsUrl) })
    return { client, storage, close: () => client.close().then(() => storage.close()) }
  }
  const rule = async (documents: string, who: string, role: string): Promise<void> => {
    await server.call('backend', 'PUT', 'access/rules', { documents, who, role })
  }
  return {
    restart,
    connect,
    call: (...request: Parameters<typeof server.call>) => server.call(...request),
    logged: () => server.logged.join(''),
    async open(who: string, isSeeded = false) {
      const device = connect(who)
      const doc = device.client.open('plan', schema, isSeeded ? { seed } : {})
      await doc.ready
      const add = (item: string): boolean => doc.change(({ items }) => items.push(item))
      return { ...device, doc, add, items: () => [...((doc.toJSON().items ?? []) as string[])].sort() }
    },
    /** The items that a person reads over HTTP; none if that is refused. */
    async read(who = 'backend'): Promise<string[]> {
      const { status, json } = await server.call(who, 'GET', PLAN)
      return status === 200 ? [...(json.value.items ?? [])].sort() : []
    },
    /** Adds an item over HTTP, and returns the status. */
    async write(value: string): Promise<number> {
      const ops = [{ path: ['items'], of: 'rga', type: 'insert', index: 0, values: [value] }]
      return (await server.call('backend', 'POST', `${PLAN}/ops`, { type: 'doc', ops })).status
    },
    remove: async () => (await server.call('backend', 'DELETE', PLAN)).status,
    /** Begins another document under the id. */
    async create(value: string, who = 'backend'): Promise<number> {
      const fields = { items: { type: 'rga', value: [value] } }
      return (await server.call(who, 'PUT', PLAN, { type: 'doc', value: fields })).status
    },
    async grant(user: string, role: string): Promise<void> {
      const path = `${PLAN}/access/user:${user}`
      await (role === 'none' ? server.call('backend', 'DELETE', path) : server.call('backend', 'PUT', path, { role }))
    },
    rule,
    /** The people whom the document grants the role `owner`. */
    async owners(): Promise<string[]> {
      const { grants = [] } = (await server.call('backend', 'GET', `${PLAN}/access`)).json
      const owning = (grants as Grant[]).filter(({ role }) => role === 'owner')
      return owning.map(({ who }) => who.replace('user:', '')).sort()
    },
    isClosed: async () => (await server.call('backend', 'GET', 'access/closed')).json.documents.length > 0,
    compact: () => restart(() => foldStore(db.store, { scope: {}, keepVersions: 0, nowMs: Date.now })),
    async backUp(): Promise<void> {
      backup = await copyOf(db.content)
    },
    /** Makes people writers by rule. */
    async beginWithRules(...people: string[]): Promise<void> {
      for (const user of people) await rule('*', `user:${user}`, 'writer')
    },
    async restore(how: Restore): Promise<void> {
      const content = await copyOf(backup)
      const putBack = (): void => {
        db.content = content
        if (how === 'new id') db.storeId = content.identity.storeId
      }
      if (how !== 'running') return restart(putBack)
      putBack()
      for (const listener of db.listeners) listener({ type: 'gap' })
    },
  }
}

export type Site = Awaited<ReturnType<typeof startSite>>

/** Several processes serve the same documents, from one PostgreSQL. */
import { randomBytes } from 'node:crypto'
import { newActor } from '@joinery/core/system'
import { postgresStore } from '@joinery/storage/postgres'
import type { Store } from '@joinery/sync'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import type { DocumentService } from '../../src/document-service.ts'
import { createDocumentService } from '../../src/document-service.ts'
import type { ServiceLimits } from '../../src/documents/limits.ts'
import type { OpsRequest } from '../../src/types.ts'

let postgres: Database
const stores: Store[] = []
beforeAll(async () => {
  postgres = await createDatabase()
})
afterEach(async () => {
  for (const store of stores.splice(0)) await store.close()
})
afterAll(() => postgres.remove())

async function openStore(): Promise<Store> {
  const store = await postgresStore({ url: postgres.url })
  stores.push(store)
  return store
}

function serviceOn(store: Store, limits: Partial<ServiceLimits> = {}): DocumentService {
  const newIncarnation = (): string => randomBytes(16).toString('base64url')
  const actor = newActor('server')
  return createDocumentService({ store, actor, newIncarnation, nowMs: () => Date.now(), limits })
}

/** The store, where something happens before it is asked for the first time to do this. */
function interrupted(store: Store, method: 'head' | 'commit', before: () => Promise<unknown>): Store {
  let first: typeof before | undefined = before
  return new Proxy(store, {
    get(target, name) {
      const member = target[name as keyof Store]
      if (typeof member !== 'function') return member
      const call = (member as (...args: unknown[]) => unknown).bind(target)
      if (name !== method) return call
      return async (...args: unknown[]) => {
        const task = first
        first = undefined
        await task?.()
        return call(...args)
      }
    },
  })
}

const phone = { tenant: 'apart', node: 'phone' }

const adding = (value: string, version = 0): OpsRequest => ({
  type: 'orset',
  since: { version },
  ops: [{ type: 'add', elem: value }],
})

/** The store of a process that news of others reaches only when it is let through. */
function unheard(store: Store): { store: Store; letThrough: () => void } {
  const listeners: Parameters<NonNullable<Store['watch']>>[0][] = []
  const deaf = new Proxy(store, {
    get(target, name) {
      if (name === 'watch') {
        return (onEvent: (typeof listeners)[number]) => {
          listeners.push(onEvent)
          return () => {}
        }
      }
      const member = target[name as keyof Store]
      return typeof member === 'function' ? (member as (...args: unknown[]) => unknown).bind(target) : member
    },
  })
  const letThrough = (): void => {
    for (const hear of listeners) hear({ type: 'gap' })
  }
  return { store: deaf, letThrough }
}

/** A process that has a document in memory, and has not heard what another added to it. */
async function apart(id: string): Promise<DocumentService> {
  const [here, there] = [serviceOn(unheard(await openStore()).store), serviceOn(await openStore())]
  await here.ops(phone, id, adding('first'))
  await there.ops(phone, id, adding('second'))
  return here
}

test('what one process stored can be removed through another that has not heard of it', async () => {
  const here = await apart('removed')
  const removal: OpsRequest = { type: 'orset', since: { version: 0 }, ops: [{ type: 'remove', elem: 'second' }] }
  expect(await here.ops(phone, 'removed', removal)).toMatchObject({ version: 3, snapshot: ['first'] })
  expect(await serviceOn(await openStore()).get(phone, 'removed')).toMatchObject({ value: ['first'] })
})

test('who wrote through one process reads on from there through another that has not heard of it', async () => {
  const here = await apart('read')
  expect(await here.log(phone, 'read', { since: { version: 2 }, limit: 10 })).toMatchObject({ version: 2, ops: [] })
})

test('and writes on from there', async () => {
  const here = await apart('written')
  expect(await here.ops(phone, 'written', adding('third', 2))).toMatchObject({ version: 3 })
})

test('followers hear of what another process stored, also when somebody read it before the news came', async () => {
  const caller = { tenant: 'followed', node: 'phone' }
  const news = unheard(await openStore())
  const [here, there] = [serviceOn(news.store, { residentDocumentsMax: 1 }), serviceOn(await openStore())]
  await here.ops(caller, 'followed', adding('first'))
  const heard = here.log(caller, 'followed', { since: { version: 1 }, limit: 10, waitMs: 30_000 })
  // Followed still, but not in memory any more.
  await here.ops(caller, 'another', adding('first'))
  await there.ops(caller, 'followed', adding('second'))
  expect(await here.get(caller, 'followed')).toMatchObject({ version: 2 })
  news.letThrough()
  expect(await heard).toMatchObject({ version: 2, ops: [{ version: 2 }] })
})

test.each([
  ['head', 'before the other has read the document'],
  ['commit', 'before the other has stored it'],
] as const)('a request that is sent to two of them is done once (%s: %s)', async (method) => {
  const caller = { tenant: method, node: 'phone' }
  const request: OpsRequest = {
    type: 'gcounter',
    since: { version: 0 },
    ops: [{ type: 'increment' }],
    idempotency: { key: 'phone:1', bodyHash: 'hash' },
  }
  const here = serviceOn(await openStore())
  let first: unknown
  const there = serviceOn(
    interrupted(await openStore(), method, async () => {
      first = await here.ops(caller, 'clicks', request)
    }),
  )
  expect(await there.ops(caller, 'clicks', request)).toEqual(first)
  expect(await here.get(caller, 'clicks')).toMatchObject({ value: 1, version: 1 })
})

describe('a document that another process has deleted and begun anew can be followed before that is known here', () => {
  const caller = { tenant: 'anew', node: 'phone' }
  const put = { type: 'orset', value: [] } as const
  const wanted = { type: 'orset', actor: '', from: { by: 'nothing' } } as const

  test('where it is still followed', async () => {
    const news = unheard(await openStore())
    const [here, there] = [serviceOn(news.store), serviceOn(await openStore())]
    await here.put(caller, 'followed', put)
    const ends: string[] = []
    const follow = async (name: string) => {
      const { document } = await here.live.open(caller, { id: 'followed', ...wanted })
      document.feed.follow({ wake() {}, ended: (code) => void ends.push(`${name} ${code}`) })
      return document
    }
    await follow('before')
    await there.remove(caller, 'followed')
    const { incarnation } = await there.put(caller, 'followed', put)
    expect((await follow('after')).incarnation).toBe(incarnation)
    news.letThrough()
    await there.ops(caller, 'followed', adding('first', 3))
    news.letThrough()
    await expect.poll(async () => (await here.get(caller, 'followed')).value).toEqual(['first'])
    expect(ends).toEqual(['before deleted'])
  })

  test('where it is known as deleted', async () => {
    const news = unheard(await openStore())
    const [here, there] = [serviceOn(news.store), serviceOn(await openStore())]
    await here.put(caller, 'deleted', put)
    await here.remove(caller, 'deleted')
    await expect(here.get(caller, 'deleted')).rejects.toMatchObject({ code: 'GONE' })
    const { incarnation } = await there.put(caller, 'deleted', put)
    const { document } = await here.live.open(caller, { id: 'deleted', ...wanted })
    expect(document.incarnation).toBe(incarnation)
  })
})

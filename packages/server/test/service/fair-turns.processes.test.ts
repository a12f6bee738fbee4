/** Several processes write to one document at the same time, and each gets its turn. */
import { randomBytes } from 'node:crypto'
import { Doc, defineSchema, encodeBundle, lww } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { postgresStore } from '@joinery/storage/postgres'
import type { Store, Verdict } from '@joinery/sync'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import type { DocumentService } from '../../src/document-service.ts'
import { createDocumentService } from '../../src/document-service.ts'
import type { Caller } from '../../src/types.ts'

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
  const store = await postgresStore({ url: postgres.url, limits: { turnWaitMsMax: 60_000 } })
  stores.push(store)
  return store
}

function serviceOn(store: Store): DocumentService {
  const newIncarnation = (): string => randomBytes(16).toString('base64url')
  return createDocumentService({ store, actor: newActor('server'), newIncarnation, nowMs: () => Date.now() })
}

/**
 * The store, where something happens before each of its next commits, and which counts the documents that are loaded
 * from it.
 */
function watched(store: Store): { store: Store; before: (() => Promise<unknown>)[]; loaded: () => number } {
  const before: (() => Promise<unknown>)[] = []
  let loaded = 0
  const proxy = new Proxy(store, {
    get(target, name) {
      const member = target[name as keyof Store]
      if (typeof member !== 'function') return member
      const call = (member as (...args: unknown[]) => unknown).bind(target)
      if (name === 'snapshot') loaded += 1
      return name === 'commit'
        ? async (...args: unknown[]) =>
            before
              .shift()?.()
              .then(() => call(...args)) ?? call(...args)
        : call
    },
  })
  return { store: proxy, before, loaded: () => loaded }
}

const schema = defineSchema({ here: lww<number>(), there: lww<number>() })

/** Somebody who edits a document over a session. */
async function editor(service: DocumentService, caller: Caller, id: string): Promise<(n: number) => Promise<Verdict>> {
  const actor = newActor(caller.node)
  const doc = new Doc({ schema, actor, incarnation: 'life' })
  const { document } = await service.live.open(caller, { id, type: 'doc', actor: actor.id, from: { by: 'nothing' } })
  const source = {}
  return (n) => {
    const change = doc.change((root) => root[caller.node as 'here' | 'there'].set(n)) as Uint8Array
    const payload = encodeBundle([change])
    return document.submit({ principal: caller, source, type: 'doc', payload, mayRecover: false })
  }
}

test('changes of clients that were overtaken are stored behind the others, and nothing is loaded for it', async () => {
  const overtaken = watched(await openStore())
  const [here, there] = [serviceOn(overtaken.store), serviceOn(await openStore())]
  const [mine, theirs] = [
    { tenant: 'behind', node: 'here' },
    { tenant: 'behind', node: 'there' },
  ]
  const write = await editor(here, mine, 'plan')
  await write(1)
  const other = await editor(there, theirs, 'plan')
  const before = overtaken.loaded()
  overtaken.before.push(() => other(1))
  expect(await write(2)).toMatchObject({ accepted: 1, version: 3 })
  expect(overtaken.loaded()).toBe(before)
  const value = { here: 2, there: 1 }
  expect(await here.get(mine, 'plan')).toMatchObject({ version: 3, value })
  expect(await serviceOn(await openStore()).get(mine, 'plan')).toMatchObject({ version: 3, value })
})

test('a change is refused if another server has ended the permission before it is stored', async () => {
  const overtaken = watched(await openStore())
  const [here, there] = [serviceOn(overtaken.store), serviceOn(await openStore())]
  const backend = { tenant: 'ended', node: 'there' }
  const ben = { tenant: 'ended', node: 'here', subject: 'user:ben' }
  await (await editor(there, backend, 'plan'))(1)
  await there.access?.set(backend, 'plan', { who: 'user:ben', role: 'writer' })
  const write = await editor(here, ben, 'plan')
  expect(await write(1)).toMatchObject({ accepted: 1, version: 3 })
  const { document } = await here.live.open(ben, { id: 'plan', type: 'doc', actor: '', from: { by: 'nothing' } })
  const ended = new Promise<void>((resolve) => {
    document.access?.watch(() => document.access?.of(ben)?.role === 'none' && resolve())
  })
  // It has not heard of the others, and does not wait for a turn.
  const third = serviceOn(await openStore())
  overtaken.before.push(async () => third.access?.set(backend, 'plan', { who: 'user:ben', role: 'none' }))
  expect(await write(2)).toMatchObject({ accepted: 0, refusal: { code: 'permission_denied' } })
  await ended
  expect((await there.get(backend, 'plan')).value).toEqual({ here: 1, there: 1 })
})

test('what a client sent to two of them, having changed its server, is stored once', async () => {
  const overtaken = watched(await openStore())
  const [here, there] = [serviceOn(overtaken.store), serviceOn(await openStore())]
  const caller = { tenant: 'moved', node: 'here' }
  const doc = new Doc({ schema, actor: newActor('here'), incarnation: 'life' })
  const send = async (service: DocumentService, changes: readonly Uint8Array[]): Promise<Verdict> => {
    const wanted = { id: 'plan', type: 'doc', actor: doc.actor.id, from: { by: 'nothing' } } as const
    const { document } = await service.live.open(caller, wanted)
    const payload = encodeBundle(changes)
    return document.submit({ principal: caller, source: {}, type: 'doc', payload, mayRecover: false })
  }
  const [first, second, third] = [1, 2, 3].map((n) => doc.change((root) => root.here.set(n)) as Uint8Array)
  await send(here, [first!])
  overtaken.before.push(() => send(there, [second!]))
  expect(await send(here, [second!, third!])).toMatchObject({ accepted: 2, version: 3 })
  const log = await stores[0]!.log({ tenant: 'moved', id: 'plan' }, { after: 0, limit: 10 })
  expect(log.map(({ change }) => change)).toEqual([first, second, third])
})

test('who needs long for a step gets its turn beside one who writes without a pause', async () => {
  const slow = watched(await openStore())
  const [here, there] = [serviceOn(slow.store), serviceOn(await openStore())]
  const caller = { tenant: 'unfair', node: 'slow' }
  const count = (service: DocumentService): Promise<unknown> =>
    service.ops(caller, 'clicks', { type: 'gcounter', since: { version: 0 }, ops: [{ type: 'increment' }] })
  await count(there)
  let isDone = false
  let theirs = 1
  const relentless = (async () => {
    for (; !isDone; theirs += 1) await count(there)
  })()
  // Between reading the document and storing it somebody else is quick enough to store something, unless it is not
  // their turn.
  const others = async (): Promise<void> => {
    const before = theirs
    for (let look = 0; look < 20 && theirs === before; look += 1) await postgresAnswers()
  }
  const steps = 5
  for (let i = 0; i < steps; i += 1) {
    slow.before.splice(0, slow.before.length, ...Array.from({ length: 100 }, () => others))
    await count(here)
  }
  isDone = true
  await relentless
  expect(await serviceOn(await openStore()).get(caller, 'clicks')).toMatchObject({ value: theirs + steps })
})

/** About as long as a step of a commit takes. */
async function postgresAnswers(): Promise<void> {
  await stores[0]!.head({ tenant: 'nobody', id: 'nothing' })
}

/** What a server takes from who brings back what it has lost, and what it does not. */
import { type Actor, Doc, defineSchema, encodeBundle, gCounter, orSet, restampChanges } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { memoryStore } from '@joinery/storage/memory'
import type { ClientFrame } from '@joinery/sync'
import { describe, expect, test } from 'vitest'
import { encodeHistory } from '../../../sync/src/session/wire/history-payload.ts'
import type { PolicyRequest } from '../../src/policy/policy.ts'
import { startServer, type TestServer } from './harness.ts'
import { hello, openRaw, type RawClient, subscribe } from './raw-client.ts'

const schema = defineSchema({ tags: orSet<string>(), visits: gCounter() })
const caller = { tenant: 'acme', node: 'curl' }

/** A document that several wrote, and its state. */
function written(): Doc {
  const docs = ['anna', 'ben'].map((name) => new Doc({ schema, actor: newActor(name), incarnation: 'life' }))
  for (const [i, doc] of docs.entries()) {
    doc.change((root) => add(root, i))
    for (const other of docs) if (other !== doc) other.apply(doc.snapshot())
  }
  return docs[0] as unknown as Doc
}

function add(root: unknown, i: number): void {
  const { tags, visits } = root as { tags: { add(tag: string): void }; visits: { increment(by: number): void } }
  tags.add(`by ${i}`)
  visits.increment(1)
}

/** Returns a change that follows a document, and that no clock can have made. */
function atTheEndOfTime(doc: Doc, i: number): Uint8Array {
  const copy = Doc.load(doc.snapshot(), { schema, actor: newActor('ben') })
  const change = copy.change((root) => add(root, i)) as Uint8Array
  return restampChanges([change], { timeMicros: () => Number.MAX_SAFE_INTEGER })[0] as Uint8Array
}

async function connected({ wsUrl }: TestServer, node = 'reader'): Promise<RawClient> {
  const raw = await openRaw(wsUrl)
  raw.send({ ...hello(node) } as ClientFrame)
  await raw.next('welcome')
  return raw
}

const asking = (doc: Doc, id: string, type = 'doc', actor?: Actor): ClientFrame => ({
  kind: 'subscribe',
  request: 1,
  id,
  type,
  actor: actor?.id ?? '',
  window: 1_048_576,
  from: { by: 'vector', incarnation: doc.incarnation, entries: [...doc.version().entries()], owns: true },
  resume: undefined,
  deflates: false,
})

const bringing = (handle: number, payload: Uint8Array, batch = 1): ClientFrame => ({
  kind: 'changes',
  handle,
  batch,
  tellReceived: false,
  restart: batch > 1,
  payload,
})

describe('a server that lacks a document', () => {
  test('says so, takes it whole, and has it after a restart, with what came later', async () => {
    const store = memoryStore()
    const first = await startServer({ store })
    const doc = written()
    const raw = await connected(first)
    raw.send(asking(doc, 'plan'))
    const { handle, isLacking } = await raw.next('subscribed')
    expect(isLacking).toBe(true)
    raw.send(bringing(handle, doc.snapshot()))
    expect(await raw.next('ack')).toMatchObject({ level: 'stored', version: 1 })
    const { ops } = await first.service.log(caller, 'plan', { since: { version: 0 }, limit: 10 })
    expect(ops).toMatchObject([{ version: 1, node: 'reader', op: { type: 'recovery' } }])
    await first.service.ops(caller, 'plan', {
      type: 'doc',
      ops: [{ path: ['visits'], of: 'gcounter', type: 'increment', by: 3 }],
      since: { version: 1 },
    } as never)
    await first.server.close()
    const second = await startServer({ store })
    const { value } = await second.service.get(caller, 'plan')
    expect(value).toEqual({ tags: ['by 0', 'by 1'], visits: 5 })
    const again = await connected(second)
    again.send(asking(doc, 'plan'))
    expect(await again.next('subscribed')).toMatchObject({ isLacking: false, version: 2 })
  })

  test('stores nothing of what is there already, and tells those who follow what is not', async () => {
    const server = await startServer()
    const doc = written()
    const [one, other, reader] = [await connected(server), await connected(server), await connected(server)]
    reader.send({ ...subscribe('plan'), deflates: false } as ClientFrame)
    await reader.next('subscribed')
    one.send(asking(doc, 'plan'))
    const { handle } = await one.next('subscribed')
    // One after the other: most have the same.
    other.send(asking(doc, 'plan'))
    expect(await other.next('refused')).toMatchObject({ batch: 0, code: 'rate_limited' })
    one.send(bringing(handle, doc.snapshot()))
    await one.next('ack')
    const update = await reader.next('update')
    expect(Buffer.compare(update.payload, doc.snapshot())).toBe(0)
    other.send(asking(doc, 'plan'))
    expect(await other.next('subscribed')).toMatchObject({ isLacking: false, version: 1 })
    expect(one.heard.some(({ kind }) => kind === 'update')).toBe(false)
    // What nobody asked for.
    one.send(bringing(handle, doc.snapshot(), 2))
    expect(await one.next('refused')).toMatchObject({ batch: 2, code: 'malformed' })
  })

  test('counts what was brought back as seen by nobody who asked before', async () => {
    const server = await startServer()
    const doc = written()
    for (const last of [true, false]) {
      const raw = await connected(server)
      raw.send(asking(doc, 'plan'))
      const { handle } = await raw.next('subscribed')
      raw.send(bringing(handle, doc.snapshot()))
      await raw.next('ack')
      if (last) doc.change((root) => add(root, 7))
    }
    const remove = { path: ['tags'], of: 'orset', type: 'remove', elem: 'by 7' }
    // Whoever has seen version 1 has not seen the last tag.
    for (const since of [1, 2]) {
      await server.service.ops(caller, 'plan', { type: 'doc', ops: [remove], since: { version: since } } as never)
      const { value } = await server.service.get(caller, 'plan')
      expect((value as { tags: string[] }).tags.includes('by 7')).toBe(since === 1)
    }
  })
})

describe('a server refuses', () => {
  const refusal = async (server: TestServer, doc: Doc, payload: Uint8Array, type = 'doc') => {
    const raw = await connected(server)
    raw.send(asking(doc, 'plan', type))
    const { handle } = await raw.next('subscribed')
    raw.send(bringing(handle, payload))
    const { code, accepted } = await raw.next('refused')
    expect(await server.store.head({ tenant: 'acme', id: 'plan' })).toBeUndefined()
    return [code, accepted]
  }

  test('a time that leaves no room for later writes', async () => {
    const doc = written()
    doc.apply(atTheEndOfTime(doc, 2))
    expect(await refusal(await startServer(), doc, doc.snapshot())).toEqual(['malformed', 0])
  })

  test('fields that a document of one type does not have', async () => {
    const doc = written()
    expect(await refusal(await startServer(), doc, doc.snapshot(), 'orset')).toEqual(['schema_mismatch', 0])
    const wrong = defineSchema({ value: gCounter() })
    const counter = new Doc({ schema: wrong, actor: newActor('anna'), incarnation: 'life' })
    counter.change((root) => root.value.increment(1))
    expect(await refusal(await startServer(), counter as never, counter.snapshot(), 'orset')).toEqual([
      'schema_mismatch',
      0,
    ])
  })

  test('damaged bytes, and a snapshot among changes', async () => {
    const doc = written()
    const bytes = doc.snapshot()
    const damaged = bytes.slice()
    damaged[damaged.length - 1] = (damaged.at(-1) as number) ^ 1
    expect(await refusal(await startServer(), doc, damaged)).toEqual(['malformed', 0])
    expect(await refusal(await startServer(), doc, encodeBundle([bytes]))).toEqual(['malformed', 0])
  })

  test('a history that is cut short, has a gap, or leads to a snapshot that it would refuse', async () => {
    const doc = written()
    const base = doc.snapshot()
    const [first, second] = [2, 3].map((i) => doc.change((root) => add(root, i))) as [Uint8Array, Uint8Array]
    const history = (...parts: Uint8Array[]): Uint8Array => encodeHistory(parts) as Uint8Array
    for (const payload of [history(base, first).subarray(0, -1), history(base, second), history()]) {
      expect(await refusal(await startServer(), doc, payload)).toEqual(['malformed', 0])
    }
    const ahead = atTheEndOfTime(doc, 4)
    expect(await refusal(await startServer(), doc, history(base, first, second, ahead))).toEqual(['malformed', 0])
  })

  test('a history that it did not ask for', async () => {
    const raw = await connected(await startServer())
    raw.send({ ...subscribe('plan'), deflates: false } as ClientFrame)
    const { handle } = await raw.next('subscribed')
    raw.send(bringing(handle, encodeHistory([written().snapshot()]) as Uint8Array))
    expect(await raw.next('refused')).toMatchObject({ code: 'malformed' })
  })

  test('whoever is not believed about others', async () => {
    const asked: PolicyRequest[] = []
    const policy = (request: PolicyRequest): true | string => {
      if (request.action !== 'read') asked.push(request)
      return request.action !== 'recover' || 'nobody speaks for others'
    }
    const doc = written()
    expect(await refusal(await startServer({ policy }), doc, doc.snapshot())).toEqual(['permission_denied', 0])
    expect(asked).toMatchObject([{ action: 'recover', door: 'session', document: 'plan', type: 'doc' }])
  })
})

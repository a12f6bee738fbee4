/**
 * An actor belongs to whoever made its first change: in memory, as it is stored, and after its history was compacted.
 */
import { type ActorId, Doc, defineSchema, encodeBundle, list } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { memoryStore } from '@joinery/storage/memory'
import type { Principal, SessionRefusal, Store, Verdict } from '@joinery/sync'
import { describe, expect, test } from 'vitest'
import type { DocumentService } from '../../src/document-service.ts'
import { createDocumentService } from '../../src/document-service.ts'

const schema = defineSchema({ items: list<string>() })
const key = { tenant: 'acme', id: 'plan' }
const anybody: Principal = { tenant: 'acme', node: 'phone' }
const anna: Principal = { ...anybody, subject: 'user:anna', role: 'writer' }
const ben: Principal = { ...anybody, subject: 'user:ben', role: 'writer' }

const serviceOn = (store: Store): DocumentService =>
  createDocumentService({ store, actor: newActor('server'), newIncarnation: () => 'life', nowMs: () => Date.now() })

/** A device that has the given changes. With the id of another one's actor, it writes as that one. */
function device(known: readonly Uint8Array[] = [], id?: ActorId) {
  const own = newActor('phone')
  const actor = id === undefined ? own : { ...own, id }
  const doc = known.length === 0 ? new Doc({ schema, actor, incarnation: 'life' }) : Doc.load(known, { schema, actor })
  return { id: actor.id, add: (item: string) => doc.change(({ items }) => items.push(item)) as Uint8Array }
}

/** Sends changes, each on behalf of somebody, so that they are stored in one commit. */
async function send(service: DocumentService, ...sent: readonly (readonly [Principal, Uint8Array])[]) {
  const from = { by: 'nothing' } as const
  const { document } = await service.live.open(anybody, { id: key.id, type: 'doc', actor: '', from })
  const verdicts = sent.map(([principal, change]) =>
    document.submit({ principal, source: {}, type: 'doc', payload: encodeBundle([change]), mayRecover: false }),
  )
  const codes = (await Promise.all(verdicts)).map(codeOf)
  document.release()
  return codes
}

const codeOf = ({ refusal }: Verdict): string => (refusal as SessionRefusal | undefined)?.code ?? 'stored'

const itemsIn = async (service: DocumentService): Promise<unknown> => (await service.get(anna, key.id)).value

/** What becomes of the document between the first change and the imposter's. */
const meanwhile = {
  'in memory': async (service: DocumentService) => service,
  'as it is stored': async (_service: DocumentService, store: Store) => serviceOn(store),
  'compacted, in memory': async (service: DocumentService) => {
    await service.compact({ scope: {}, keepVersions: 0 })
    return service
  },
  'compacted, as it is stored': async (service: DocumentService, store: Store) => {
    await service.compact({ scope: {}, keepVersions: 0 })
    return serviceOn(store)
  },
}

describe.each(Object.entries(meanwhile))('an actor of somebody else, %s', (_name, pass) => {
  test.each([ben, anybody])('is refused to $subject, and its owner notices nothing', async (other) => {
    const store = memoryStore()
    const phone = device()
    const first = phone.add('bread')
    const before = serviceOn(store)
    expect(await send(before, [anna, first])).toEqual(['stored'])
    const service = await pass(before, store)
    const imposter = device([first], phone.id)
    const copy = device([], phone.id)
    expect(await send(service, [other, imposter.add('poison')], [other, copy.add('other history')])).toEqual([
      'permission_denied',
      'permission_denied',
    ])
    expect(await send(service, [anna, phone.add('milk')])).toEqual(['stored'])
    expect(await itemsIn(service)).toEqual({ items: ['bread', 'milk'] })
  })
})

test('of two who claim an actor in one commit, the first has it', async () => {
  const service = serviceOn(memoryStore())
  const phone = device()
  const first = phone.add('bread')
  const imposter = device([first], phone.id)
  const sent = [
    [anna, first],
    [ben, imposter.add('poison')],
    [anna, phone.add('milk')],
  ] as const
  expect(await send(service, ...sent)).toEqual(['stored', 'permission_denied', 'stored'])
})

test('an actor that wrote without a subject belongs to the next one who writes as it', async () => {
  const store = memoryStore()
  const service = serviceOn(store)
  const phone = device()
  expect(await send(service, [anybody, phone.add('bread')], [anybody, phone.add('milk')])).toEqual(['stored', 'stored'])
  const log = await store.log(key, { after: 0, limit: 10 })
  expect(log.map(({ attributes }) => Object.keys(JSON.parse(attributes)))).toEqual([
    ['node', 'time', 'op'],
    ['node', 'time', 'op'],
  ])
  await service.compact({ scope: {}, keepVersions: 0 })
  expect(JSON.parse((await store.snapshot(key))?.attributes ?? '').chain[phone.id]).toHaveLength(2)
  expect(await send(service, [anna, phone.add('tea')], [ben, phone.add('salt')])).toEqual([
    'stored',
    'permission_denied',
  ])
})

test('changes over HTTP are made by the server, and bind its actor to nobody', async () => {
  const service = serviceOn(memoryStore())
  const put = (who: Principal, value: string) => service.put(who, 'name', { type: 'lww', value })
  await put(anna, 'a')
  expect(await put(ben, 'b')).toMatchObject({ version: 2, value: 'b' })
})

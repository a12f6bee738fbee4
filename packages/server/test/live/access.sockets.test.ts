/** Permissions that change while somebody edits: sessions hear of it at once, and nothing that was written is lost. */
import type { Client, ClientOptions, OpenDoc } from '@joinery/client'
import { defineSchema, list, lww } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { describe, expect, test } from 'vitest'
import { type PeopleServer, startPeople } from './people.ts'

const schema = defineSchema({ items: list<string>(), title: lww<string>() })
type Plan = OpenDoc<(typeof schema)['fields']>

const grant = (at: PeopleServer, who: string, role: string) =>
  role === 'none'
    ? at.call('anna', 'DELETE', `docs/plan/access/${who}`)
    : at.call('anna', 'PUT', `docs/plan/access/${who}`, { role })

/** Anna owns a document that Ben may edit, and both have it open. */
async function shared(role = 'writer') {
  const at = await startPeople()
  await at.call('anna', 'PUT', 'docs/plan', { type: 'doc', value: { items: { type: 'rga', value: ['bread'] } } })
  await grant(at, 'user:ben', role)
  const [anna, ben] = ['anna', 'ben'].map((who) => at.client(who).open('plan', schema)) as [Plan, Plan]
  await expect.poll(() => [anna.status.connection, ben.status.connection]).toEqual(['live', 'live'])
  await expect.poll(() => ben.access.role).toBe(role)
  return { at, anna, ben }
}

/** Another device of Ben's, whose storage outlives its clients. */
function deviceOf(at: PeopleServer) {
  const medium = memoryMedium()
  return (auth: ClientOptions['auth'] = 'ben'): { readonly client: Client; readonly plan: Plan } => {
    const client = at.client('ben', { nodeId: 'train', storage: memoryStore({ medium }), auth })
    return { client, plan: client.open('plan', schema) }
  }
}

const add = (doc: Plan, item: string): boolean => doc.change(({ items }) => items.push(item))

describe('a client', () => {
  test('is told what it may do, and at each change', async () => {
    const { at, anna, ben } = await shared()
    const heard: string[] = []
    ben.access.subscribe(() => heard.push(ben.access.role))
    expect([anna.access.role, anna.access.reason]).toEqual(['owner', 'the document grants it to user:anna'])
    expect(ben.access.mayWrite(['items', 0])).toBe(true)
    await grant(at, 'user:ben', 'reader')
    await expect.poll(() => ben.access.role).toBe('reader')
    expect([ben.access.mayWrite(), ben.access.mayWrite(['items'])]).toEqual([false, false])
    expect(() => add(ben, 'milk')).toThrow(expect.objectContaining({ code: 'CLIENT_READ_ONLY' }))
    // The subscription goes on.
    add(anna, 'eggs')
    await expect.poll(() => ben.toJSON().items).toEqual(['bread', 'eggs'])
    await grant(at, 'user:ben', 'writer')
    await expect.poll(() => ben.access.mayWrite()).toBe(true)
    add(ben, 'milk')
    await ben.saved()
    expect(heard).toEqual(['reader', 'writer'])
  })

  test('that may no longer read gets nothing more, and keeps what it has', async () => {
    const { at, anna, ben } = await shared()
    await grant(at, 'user:ben', 'none')
    await expect.poll(() => ben.access.role).toBe('none')
    expect(ben.status.connection).toBe('refused')
    add(anna, 'secret')
    await anna.saved()
    expect(ben.toJSON()).toEqual({ items: ['bread'] })
    expect(() => add(ben, 'milk')).toThrow(expect.objectContaining({ code: 'CLIENT_READ_ONLY' }))
    // Once he is let in again, he asks again.
    await grant(at, 'user:ben', 'writer')
    await ben.refused.retry()
    await expect.poll(() => ben.toJSON().items).toEqual(['bread', 'secret'])
    expect(ben.access.role).toBe('writer')
  })

  test('lists edits that it made offline and that are refused, and sends them once it may', async () => {
    const { at, ben } = await shared()
    const train = deviceOf(at)
    const before = train()
    await expect.poll(() => before.plan.toJSON()).toEqual({ items: ['bread'] })
    await before.client.close()
    await grant(at, 'user:ben', 'reader')
    await expect.poll(() => ben.access.role).toBe('reader')
    const offline = train(() => Promise.reject(new Error('offline')))
    await offline.plan.ready
    expect(offline.plan.access.role).toBe('writer')
    add(offline.plan, 'milk')
    await offline.client.close()
    const { plan } = train()
    await expect.poll(() => plan.refused.list.map(({ code }) => code)).toEqual(['permission_denied'])
    expect(plan.toJSON()).toEqual({ items: ['bread', 'milk'] })
    await grant(at, 'user:ben', 'writer')
    await expect.poll(() => plan.refused.list).toEqual([])
    await expect.poll(() => ben.toJSON().items).toEqual(['bread', 'milk'])
  })

  test('keeps what it may do on the device', async () => {
    const { at } = await shared('reader')
    const train = deviceOf(at)
    const before = train()
    await expect.poll(() => before.plan.access.role).toBe('reader')
    await before.client.close()
    const { plan } = train(() => Promise.reject(new Error('offline')))
    await plan.ready
    expect([plan.access.role, plan.access.mayWrite()]).toEqual(['reader', false])
  })
})

test('readers see others, and are not seen', async () => {
  const { at, anna, ben } = await shared()
  anna.presence.set('anna')
  ben.presence.set('ben')
  const seen = (doc: Plan) => [...doc.presence.others.values()].map(({ state }) => state)
  await expect.poll(() => [seen(anna), seen(ben)]).toEqual([['ben'], ['anna']])
  await grant(at, 'user:ben', 'reader')
  await expect.poll(() => seen(anna)).toEqual([])
  expect(seen(ben)).toEqual(['anna'])
})

test('an event stream ends with the permission, and the streams of others go on', async () => {
  const { at, anna } = await shared()
  const follow = async (who: string) => {
    const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': who, 'X-API-Key': who }
    const { body } = await fetch(`${at.url}/v1/docs/plan/events`, { headers })
    const state = { text: '', hasEnded: false }
    void (async () => {
      for await (const chunk of body as unknown as AsyncIterable<Uint8Array>) state.text += Buffer.from(chunk)
      state.hasEnded = true
    })().catch(() => {})
    await expect.poll(() => state.text).toContain('event: snapshot')
    return state
  }
  const [bens, annas] = [await follow('ben'), await follow('anna')]
  await grant(at, 'user:ben', 'none')
  await expect.poll(() => bens.hasEnded).toBe(true)
  expect(bens.text).toContain('event: end\ndata: {"code":"permission_denied"}')
  add(anna, 'eggs')
  await expect.poll(() => annas.text).toContain('eggs')
  expect(annas.hasEnded).toBe(false)
  expect(bens.text).not.toContain('eggs')
})

/** Clients are told which documents they may open, and what changes in that. */
import { type Client, type SharedDocuments, sharedDocuments } from '@joinery/client'
import { defineSchema, lww } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { describe, expect, test } from 'vitest'
import { newOrigin } from '../../../client/test/live/origin.ts'
import { startProxy } from '../../../client/test/support/proxy.ts'
import { type PeopleServer, startPeople } from './people.ts'

const schema = defineSchema({ title: lww<string>() })

const make = (at: PeopleServer, who: string, id: string) =>
  at.call(who, 'POST', `docs/${id}/ops`, { type: 'doc', ops: [{ path: ['title'], of: 'lww', set: id }] })
const grant = (at: PeopleServer, id: string, who: string, role: string) =>
  role === 'none'
    ? at.call('anna', 'DELETE', `docs/${id}/access/${who}`)
    : at.call('anna', 'PUT', `docs/${id}/access/${who}`, { role })

const shown = ({ list }: SharedDocuments) => list.map(({ id, role }) => `${id} ${role}`)

/** Anna owns two documents, in a tenant that allows nothing else. */
async function start() {
  const at = await startPeople()
  await at.call('backend', 'PUT', 'access/rules', { documents: 'anna/*', who: 'user:anna', role: 'owner' })
  for (const id of ['anna%2Fplan', 'anna%2Fdiary']) expect((await make(at, 'anna', id)).status).toBe(200)
  return at
}

describe('the list of shared documents', () => {
  test('follows grants, rules, new and deleted documents', async () => {
    const at = await start()
    const [anna, ben] = ['anna', 'ben+design'].map((who) => sharedDocuments(at.client(who))) as [
      SharedDocuments,
      SharedDocuments,
    ]
    await expect.poll(() => shown(anna)).toEqual(['anna/diary owner', 'anna/plan owner'])
    await expect.poll(() => ben.isLive).toBe(true)
    expect(shown(ben)).toEqual([])
    let calls = 0
    ben.subscribe(() => {
      calls += 1
    })
    await grant(at, 'anna%2Fplan', 'user:ben', 'reader')
    await expect.poll(() => shown(ben)).toEqual(['anna/plan reader'])
    expect(calls).toBe(1)
    await grant(at, 'anna%2Fplan', 'user:ben', 'writer')
    await expect.poll(() => shown(ben)).toEqual(['anna/plan writer'])
    await at.call('backend', 'PUT', 'access/rules', { documents: '*diary', who: 'group:design', role: 'commenter' })
    await expect.poll(() => shown(ben)).toEqual(['anna/diary commenter', 'anna/plan writer'])
    await at.call('anna', 'DELETE', 'docs/anna%2Fdiary')
    await grant(at, 'anna%2Fplan', 'user:ben', 'none')
    await expect.poll(() => shown(ben)).toEqual([])
    await make(at, 'anna', 'anna%2Fnew')
    await expect.poll(() => shown(anna)).toEqual(['anna/new owner', 'anna/plan owner'])
    expect(shown(ben)).toEqual([])
  })

  test('is there without a connection, as it was last', async () => {
    const at = await start()
    await grant(at, 'anna%2Fplan', 'user:ben', 'reader')
    const line = await startProxy(Number(new URL(at.url).port))
    const medium = memoryMedium()
    const open = (): Client => at.client('ben', { url: line.url, storage: memoryStore({ medium }) })
    try {
      const first = open()
      await expect.poll(() => shown(sharedDocuments(first))).toEqual(['anna/plan reader'])
      await first.close()
      line.cut()
      await grant(at, 'anna%2Fplan', 'user:ben', 'writer')
      const shared = sharedDocuments(open())
      await expect.poll(() => shown(shared)).toEqual(['anna/plan reader'])
      expect(shared.isLive).toBe(false)
      line.restore()
      await expect.poll(() => shown(shared)).toEqual(['anna/plan writer'])
    } finally {
      await line.close()
    }
  })

  test('is the same in all tabs, also after one of them is closed', async () => {
    const at = await start()
    const origin = newOrigin(at.url)
    const tabs = [0, 1].map(() => origin.openTab({ auth: 'anna' }))
    const shared = tabs.map(sharedDocuments)
    for (const each of shared) await expect.poll(() => shown(each)).toEqual(['anna/diary owner', 'anna/plan owner'])
    await make(at, 'anna', 'anna%2Fnew')
    for (const each of shared) await expect.poll(() => shown(each)).toHaveLength(3)
    await tabs[0]?.close()
    await at.call('anna', 'DELETE', 'docs/anna%2Fnew')
    await expect.poll(() => shown(shared[1] as SharedDocuments)).toHaveLength(2)
    await origin.close()
  })

  test('lets an open document go on once somebody is let in', async () => {
    const at = await start()
    const client = at.client('ben')
    sharedDocuments(client)
    const plan = client.open('anna/plan', schema)
    await expect.poll(() => plan.access.role).toBe('none')
    await grant(at, 'anna%2Fplan', 'user:ben', 'reader')
    await expect.poll(() => plan.toJSON()).toEqual({ title: 'anna%2Fplan' })
    expect(plan.access.role).toBe('reader')
  })

  test('leaves out what the policy hides, and is reviewed on request', async () => {
    const hidden = new Set(['secret'])
    const at = await startPeople({
      policy: ({ action, document, principal }) =>
        principal.subject === undefined || action !== 'read' || !hidden.has(document),
    })
    await at.call('backend', 'PUT', 'access/rules', { documents: '*', who: 'user:ben', role: 'owner' })
    for (const id of ['open', 'secret']) await make(at, 'backend', id)
    const shared = sharedDocuments(at.client('ben'))
    await expect.poll(() => shown(shared)).toEqual(['open owner'])
    hidden.delete('secret')
    hidden.add('open')
    await at.sync.review()
    await expect.poll(() => shown(shared)).toEqual(['secret owner'])
  })

  test.each([
    ['the tenant has more than 1 documents', { directoryDocumentsMax: 1 }],
    ['exceeds the limit of 1 documents', { listedDocumentsMax: 1 }],
  ])('is refused where %s', async (reason, serviceLimits) => {
    const at = await startPeople({ serviceLimits })
    for (const id of ['a', 'b']) await make(at, 'ben', id)
    const shared = sharedDocuments(at.client('ben'))
    await expect.poll(() => shared.refusal).toContain(reason)
    expect(shown(shared)).toEqual([])
  })
})

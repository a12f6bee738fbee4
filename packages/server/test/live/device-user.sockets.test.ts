/**
 * Several people use one device with one storage, one after the other. Nobody's edits are lost, or sent in the name of
 * somebody else.
 */
import { type Client, type ClientOptions, defaultLiveLimits, type OpenDoc, systemHost } from '@joinery/client'
import { defineSchema, list } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { describe, expect, onTestFinished, test } from 'vitest'
import { startProxy } from '../../../client/test/support/proxy.ts'
import { identityOf } from './people.ts'
import { startTeam } from './team.ts'

const schema = defineSchema({ items: list<string>() })
type Plan = OpenDoc<(typeof schema)['fields']>

const add = (plan: Plan, ...items: string[]) => {
  for (const item of items) plan.change((root) => root.items.push(item))
}

async function device() {
  const signedOut = new Set<string>()
  const at = await startTeam({
    authenticate: (_, { key = '' }) => !signedOut.has(key) && identityOf(key),
  })
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const medium = memoryMedium()
  const signIn = (who: string, options: Partial<ClientOptions> = {}): Client =>
    at.client(who, { url: line.url, nodeId: 'tablet', storage: memoryStore({ medium }), ...options })
  return { at, line, medium, signIn, signedOut }
}

describe('another person on the same storage', () => {
  test('begins with what the server has, and the first finds unsent edits again', async () => {
    const { at, line, signIn } = await device()
    const first = signIn('anna')
    const plan = first.open('plan', schema)
    await plan.ready
    add(plan, 'bread')
    await plan.saved()
    line.cut()
    await expect.poll(() => first.status.online).toBe(false)
    add(plan, 'a surprise for Ben')
    const diary = first.open('diary', schema)
    await diary.ready
    add(diary, 'dear diary')
    await first.close()
    line.restore()

    const second = signIn('ben')
    const his = second.open('plan', schema)
    await expect.poll(() => his.status.connection).toBe('live')
    await expect.poll(() => his.toJSON()).toEqual({ items: ['bread'] })
    add(his, 'milk')
    await his.saved()
    const other = second.open('diary', schema)
    await expect.poll(() => other.status.connection).toBe('live')
    expect(other.toJSON()).toEqual({})
    expect(await second.unsent()).toEqual([])
    expect([his.refused.list, his.status.pending]).toEqual([[], 0])
    await second.close()
    expect((await at.call('backend', 'GET', 'docs/plan')).json.value).toEqual({ items: ['bread', 'milk'] })
    expect((await at.call('backend', 'GET', 'docs/diary')).status).toBe(404)

    const again = signIn('anna')
    const hers = again.open('plan', schema)
    await expect.poll(() => hers.status.connection).toBe('live')
    await expect.poll(() => hers.toJSON().items).toHaveLength(3)
    await expect.poll(() => again.unsent()).toEqual([])
    await hers.saved()
    expect((await at.call('backend', 'GET', 'docs/diary')).json.value).toEqual({ items: ['dear diary'] })
    const wrote = async (who: string) =>
      (await at.call('backend', 'GET', `people/user%3A${who}`)).json.documents.map(({ id }: { id: string }) => id)
    expect([await wrote('anna'), await wrote('ben')]).toEqual([['diary', 'plan'], ['plan']])
  })

  test('finds the device without what the first has not used for long, but for unsent edits', async () => {
    const { at, line, medium, signIn } = await device()
    const first = signIn('anna')
    const plan = first.open('plan', schema)
    await plan.ready
    add(plan, 'bread')
    await plan.saved()
    line.cut()
    const diary = first.open('diary', schema)
    await diary.ready
    add(diary, 'dear diary')
    await first.close()
    line.restore()
    const second = signIn('ben')
    await expect.poll(() => second.status.online).toBe(true)
    await second.close()

    const later = Date.now() + defaultLiveLimits.idleDocumentMsMax + 60_000
    const storage = memoryStore({ medium })
    at.client('ben', { nodeId: 'tablet', storage, host: { ...systemHost, nowMs: () => later } })
    const records = async () => (await storage.values('client/doc/')).map(({ name }) => name)
    await expect.poll(records).toEqual(['client/doc/["acme","diary"]'])
  })

  test.each([
    ['with a storage, where they wait for the first person', {}, []],
    ['without one, where they are listed as refused', { storage: undefined }, ['a surprise for Ben']],
  ])('may sign in while documents have unsent edits, %s', async (_, storage, refused) => {
    const { at, line, signIn, signedOut } = await device()
    let who = 'anna'
    const client = signIn('anna', { auth: async () => who, ...storage } as Partial<ClientOptions>)
    const plan = client.open('plan', schema)
    await plan.ready
    add(plan, 'bread')
    await plan.saved()
    line.cut()
    await expect.poll(() => client.status.online).toBe(false)
    add(plan, 'a surprise for Ben')
    signedOut.add('anna')
    who = 'ben'
    line.restore()
    client.connectNow()
    await expect.poll(() => plan.toJSON()).toEqual({ items: ['bread'] })
    await expect.poll(() => plan.status.connection).toBe('live')
    add(plan, 'milk')
    await plan.saved().catch(() => {})
    await expect
      .poll(async () => (await at.call('backend', 'GET', 'docs/plan')).json.value)
      .toEqual({ items: ['bread', 'milk'] })
    const texts = plan.refused.list.flatMap(({ patches }) => patches.map((patch) => 'value' in patch && patch.value))
    expect(texts.flat()).toEqual(refused)
    if (refused.length > 0) return

    signedOut.clear()
    signedOut.add('ben')
    who = 'anna'
    await at.call('backend', 'DELETE', 'people/user%3Aben/tokens')
    await expect.poll(() => plan.toJSON().items).toHaveLength(3)
    await plan.saved()
    expect((await at.call('backend', 'GET', 'docs/plan')).json.value.items).toContain('a surprise for Ben')
  })
})

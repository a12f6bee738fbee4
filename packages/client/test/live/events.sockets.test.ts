/** One-off events and partial updates of presence, between real clients and a real server. */
import { defineSchema, lww } from '@joinery/core'
import { expect, onTestFinished, test } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { type Client, type ClientOptions, documentEvents, type ReceivedEvent } from '../../src/index.ts'
import { startProxy } from '../support/proxy.ts'
import { newOrigin } from './origin.ts'
import { until } from './support.ts'

const schema = defineSchema({ title: lww<string>() })

async function visit(client: Client, id = 'plan') {
  const doc = client.open(id, schema)
  const events = documentEvents(doc)
  const got: ReceivedEvent[] = []
  events.subscribe((event) => got.push(event))
  await until(() => doc.status.connection === 'live', 'live')
  return { doc, send: events.send, got, data: () => got.map(({ data }) => data) }
}

async function start(options: Parameters<typeof startPeople>[0] = {}) {
  const at = await startPeople(options)
  await at.call('backend', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  const grant = async (who: string, role: string) =>
    expect((await at.call('backend', 'PUT', `docs/plan/access/user:${who}`, { role })).status).toBe(200)
  for (const who of ['ann', 'ben', 'cem']) await grant(who, 'commenter')
  return { at, grant, join: (who: string, more?: Partial<ClientOptions>) => visit(at.client(who, more)) }
}

test('events reach the others once and in order, with their sender, and nobody who comes later', async () => {
  const { at, join } = await start()
  const [ann, ben, elsewhere] = [await join('ann'), await join('ben'), await visit(at.client('dan'), 'other')]
  ann.doc.presence.set({ name: 'Ann' })
  await expect.poll(() => ben.doc.presence.others.size).toBe(1)
  expect(await Promise.all([ann.send({ emoji: '🎉' }), ann.send(null), ann.send(null)])).toEqual([true, true, true])
  const cem = await join('cem')
  await ben.send('last')
  await expect.poll(() => [ann.data(), cem.data()]).toEqual([['last'], ['last']])
  expect(ben.data()).toEqual([{ emoji: '🎉' }, null, null])
  const [peer] = ben.doc.presence.others.values()
  expect(peer?.state).toEqual({ name: 'Ann' })
  expect(ben.got[0]).toMatchObject({ who: 'user:ann', node: 'ann', session: peer?.session })
  expect(elsewhere.got).toEqual([])
})

test('readers get events and cannot send any, from the moment their role changes', async () => {
  const { at, join, grant } = await start()
  const [ann, ben] = [await join('ann'), await join('ben')]
  await grant('ben', 'reader')
  await expect.poll(() => ben.doc.access.role).toBe('reader')
  await expect(ben.send('no')).rejects.toMatchObject({ code: 'CLIENT_REFUSED', cause: { code: 'permission_denied' } })
  await ann.send('yes')
  await expect.poll(ben.data).toEqual(['yes'])
  expect(ann.got).toEqual([])
  await at.call('backend', 'DELETE', 'docs/plan/access/user:ben')
  await expect.poll(() => ben.doc.status.connection).toBe('refused')
  await ann.send('secret')
  expect([await ben.send('no'), ben.data()]).toEqual([false, ['yes']])
})

test('events that are too large or too many are refused, and the connection goes on', async () => {
  const { join } = await start()
  const [ann, ben] = [await join('ann', { limits: { presenceBytesMax: 5_000 } }), await join('ben')]
  await expect(ann.send('x'.repeat(5_000))).rejects.toMatchObject({ code: 'CLIENT_ARGUMENT' })
  await expect(ann.send(undefined as never)).rejects.toMatchObject({ code: 'CLIENT_ARGUMENT' })
  await expect(ann.send('x'.repeat(4_500))).rejects.toMatchObject({ cause: { code: 'payload_too_large' } })
  const results = await Promise.allSettled(Array.from({ length: 1_200 }, (_, i) => ann.send(i)))
  const sent = results.flatMap((result, i) => (result.status === 'fulfilled' ? [i] : []))
  const causes = results.flatMap((result) => (result.status === 'rejected' ? [result.reason.cause] : []))
  expect(sent.length).toBeGreaterThanOrEqual(200)
  expect(new Set(causes.map(({ code }) => code))).toEqual(new Set(['rate_limited']))
  expect(causes[0].retryAfterMs).toBeGreaterThan(0)
  await expect.poll(ben.data).toEqual(sent)
  await ben.send('still there')
  await expect.poll(ann.data).toEqual(['still there'])
})

test('a document has a budget for all its events', async () => {
  const { join } = await start({ sessionLimits: { presenceBytesPerSecondMax: 10 } })
  const [ann, ben] = [await join('ann'), await join('ben')]
  expect(await ann.send('first')).toBe(true)
  await expect(ben.send('second')).rejects.toThrow('too many events in this document')
})

test('an event is not kept for a later connection, and a closed document sends none', async () => {
  const { at, join } = await start()
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const client = at.client('ann', { url: line.url })
  const [ann, ben] = [await visit(client), await join('ben')]
  line.cut()
  expect(await ann.send('under way')).toBe(false)
  expect(await ann.send('offline')).toBe(false)
  line.restore()
  client.connectNow()
  await until(() => ann.doc.status.connection === 'live', 'live again')
  await ann.send('back')
  await expect.poll(ben.data).toEqual(['back'])
  await ann.doc.close()
  await expect(ann.send('closed')).rejects.toMatchObject({ code: 'CLIENT_CLOSED' })
})

test('every tab sends and gets events, also those of the other tabs, and after the first has closed', async () => {
  const { at, join, grant } = await start()
  const origin = newOrigin(at.url)
  onTestFinished(() => origin.close())
  const first = origin.openTab({ auth: 'ann' })
  const one = await visit(first)
  const [two, three] = [await visit(origin.openTab({ auth: 'ann' })), await visit(origin.openTab({ auth: 'ann' }))]
  const ben = await join('ben')
  for (const [name, { send }] of Object.entries({ one, two, ben })) expect(await send(name)).toBe(true)
  await expect
    .poll(() => [one, two, three, ben].map(({ data }) => data().join(' ')))
    .toEqual(['two ben', 'one ben', 'one two ben', 'one two'])
  await first.close()
  await expect.poll(async () => (await three.send('again')) && two.data().at(-1)).toBe('again')
  await grant('ann', 'reader')
  for (const { send } of [two, three]) await expect(send('no')).rejects.toThrow('permission_denied')
})

test('presence.update keeps the other properties', async () => {
  const { join } = await start()
  const [{ doc }, ben] = [await join('ann'), await join('ben')]
  doc.presence.update({ name: 'Ann', cursor: { x: 1, y: 1 }, tool: 'pen' })
  doc.presence.update({ cursor: { x: 2 }, tool: undefined })
  const state = { name: 'Ann', cursor: { x: 2 } }
  await expect.poll(() => [...ben.doc.presence.others.values()][0]?.state).toEqual(state)
  expect(() => doc.presence.update({ long: 'x'.repeat(5_000) })).toThrow('at most 4096 bytes')
  expect(() => doc.presence.update(['x'])).toThrow('only objects')
  expect(doc.presence.as().state).toEqual(state)
  doc.presence.set('text')
  expect(() => doc.presence.update({ name: 'Ann' })).toThrow('only objects')
})

/** Who changed a document, when, and what. */
import { createClient } from '@joinery/client'
import { defineSchema, defineSeed, list, lww, text } from '@joinery/core'
import { expect, onTestFinished, test } from 'vitest'
import type { HistoryEntry } from '../../src/features/history/types.ts'
import { connectClient, openSocket, startServer } from './harness.ts'
import { type PeopleServer, startPeople } from './people.ts'

const schema = defineSchema({ title: lww<string>(), notes: text(), cards: list<string>() })

const shown = ({ who, node, message, patches }: HistoryEntry) => ({ who, node, message, patches })

async function history(at: PeopleServer, id = 'plan', query = '', who = 'backend') {
  const { status, json } = await at.call(who, 'GET', `docs/${id}/history${query}`)
  return { status, entries: json.entries as HistoryEntry[], next: json.next as number | undefined }
}

test('names people, devices, reasons and changes, the newest first', async () => {
  const at = await startPeople()
  await at.call('ann', 'PUT', 'docs/plan', { type: 'doc', value: { title: { type: 'lww', value: 'Plan' } } })
  await at.call('ann', 'PUT', 'docs/plan/access/user:ben', { role: 'writer' })
  const ben = at.client('ben').open('plan', schema)
  await ben.loaded
  ben.change(({ notes }) => notes.insert(0, 'Hi'))
  ben.change(({ notes }) => notes.insert(2, ' all!'))
  ben.change(({ notes }) => notes.delete(6, 1))
  await ben.saved()
  const { entries } = await history(at, 'plan', '', 'ben')
  expect(entries.map(shown)).toEqual([
    {
      who: 'user:ben',
      node: 'ben',
      message: undefined,
      patches: [
        { type: 'insert', path: ['notes'], index: 0, value: 'Hi all!' },
        { type: 'delete', path: ['notes'], index: 6, count: 1 },
      ],
    },
    { who: 'user:ann', node: 'ann', message: undefined, patches: [{ type: 'set', path: ['title'], value: 'Plan' }] },
  ])
  expect(entries[0]?.changes).toBe(3)
  for (const { madeAt, time } of entries) expect(Math.abs(Date.parse(time) - Date.parse(madeAt))).toBeLessThan(60_000)
})

test('has the message of a request over HTTP, whose operations are one entry', async () => {
  const at = await startPeople()
  const ops = ['Plan', 'Plans'].map((title) => ({ path: ['title'], of: 'lww', set: title }))
  await at.call('ann', 'POST', 'docs/plan/ops', { type: 'doc', ops, message: 'first draft' })
  const value = { title: { type: 'lww', value: 'Done' } }
  await at.call('ann', 'PUT', 'docs/plan', { type: 'doc', value, message: 'finished' })
  const { entries } = await history(at)
  expect(entries.map(({ message, changes }) => [message, changes])).toEqual([
    ['finished', 1],
    ['first draft', 2],
  ])
  const tooLong = await at.call('ann', 'PUT', 'docs/plan', { type: 'doc', value, message: 'ä'.repeat(4_000) })
  expect([tooLong.status, tooLong.json.code]).toEqual([413, 'LIMIT_EXCEEDED'])
})

test('names who sent a change, whatever the change says of itself', async () => {
  const at = await startPeople()
  const followed = connectClient(at.wsUrl, 'ben', { credential: 'ben' }).follow('plan', schema)
  const doc = await followed.opened()
  doc.change(({ title }) => title.set('Mine'), { author: 'user:ann', message: 'by Ann, of course' })
  await followed.saved()
  const { entries } = await history(at)
  expect(entries.map(shown)).toMatchObject([{ who: 'user:ben', node: 'ben', message: 'by Ann, of course' }])
})

test('comes in pages, and each says what was changed at the time', async () => {
  const at = await startPeople()
  const doc = at.client('ann').open('plan', schema)
  await doc.ready
  for (let i = 0; i < 7; i += 1) {
    doc.change(({ cards }) => cards.insert(0, `${i}`), { message: `card ${i}` })
  }
  await doc.saved()
  const seen: HistoryEntry[] = []
  for (let query: string | undefined = '?limit=3'; query !== undefined;) {
    const { entries, next } = await history(at, 'plan', query)
    seen.push(...entries)
    query = next === undefined ? undefined : `?limit=3&before=${next}`
  }
  expect(seen.map(({ message }) => message)).toEqual([6, 5, 4, 3, 2, 1, 0].map((i) => `card ${i}`))
  expect(seen[0]?.patches).toEqual([{ type: 'insert', path: ['cards'], index: 0, value: ['6'] }])
})

test('keeps what was undone, and a seed with who brought it', async () => {
  const at = await startPeople()
  const seed = defineSeed(schema, ({ title }) => title.set('Untitled'))
  const doc = at.client('ann').open('plan', schema, { seed })
  await doc.ready
  expect(doc.undo.canUndo).toBe(false)
  doc.change(({ title }) => title.set('Wrong'), { message: 'rename' })
  await doc.saved()
  doc.undo.undo()
  await doc.saved()
  const { entries } = await history(at)
  expect(entries.map(({ who, patches }) => [who, patches[0]])).toEqual([
    ['user:ann', { type: 'set', path: ['title'], value: 'Untitled' }],
    ['user:ann', { type: 'set', path: ['title'], value: 'Wrong' }],
    ['user:ann', { type: 'set', path: ['title'], value: 'Untitled' }],
  ])
  expect(entries.every(({ madeAt }) => Date.parse(madeAt) > Date.now() - 600_000)).toBe(true)
})

test('of a document of one type has paths in its value', async () => {
  const at = await startPeople()
  await at.call('ann', 'PUT', 'docs/note', { type: 'text', value: 'Milk' })
  const { entries } = await history(at, 'note')
  expect(entries.map(shown)).toMatchObject([{ patches: [{ type: 'insert', path: [], index: 0, value: 'Milk' }] }])
})

test('begins where the history was compacted', async () => {
  const { server, service } = await startServer()
  const client = createClient({ url: server.url, tenant: 'acme', nodeId: 'ann', openSocket })
  onTestFinished(() => client.close())
  const doc = client.open('plan', schema)
  await doc.ready
  for (const name of ['one', 'two', 'three']) doc.change(({ cards }) => cards.push(name), { message: name })
  await doc.saved()
  await service.compact({ scope: {}, keepVersions: 1 })
  const caller = { tenant: 'acme', node: 'ann' }
  const { entries, next } = (await service.history?.read(caller, 'plan', { limit: 10 })) ?? {}
  expect([entries?.map(({ message }) => message), next]).toEqual([['three'], undefined])
  expect(entries?.[0]?.patches).toEqual([{ type: 'insert', path: ['cards'], index: 2, value: ['three'] }])
})

test('is only for who may read, and only of documents that exist', async () => {
  const at = await startPeople()
  await at.call('ann', 'PUT', 'docs/plan', { type: 'text', value: 'secret' })
  await at.call('ann', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  expect((await history(at, 'plan', '', 'eve')).status).toBe(403)
  expect((await history(at, 'other')).status).toBe(404)
  expect((await history(at, 'plan', '?before=x')).status).toBe(400)
  await at.call('backend', 'DELETE', 'docs/plan')
  expect((await history(at, 'plan')).status).toBe(410)
})

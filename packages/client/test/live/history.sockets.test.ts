/** The history of a document, as an application reads it. */
import { defineSchema, list, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startPeople } from '../../../server/test/live/people.ts'

const schema = defineSchema({ cards: list<string>() })

test('says who changed what, when and why, page by page', async () => {
  const { client } = await startPeople()
  const ann = client('ann').open('plan', schema)
  await ann.ready
  const before = Date.now()
  ann.change(({ cards }) => cards.push('bread'), { message: 'for the picnic' })
  ann.change(({ cards }) => cards.push('milk'))
  await ann.saved()
  const newest = await ann.history({ limit: 1 })
  expect(newest.entries).toMatchObject([
    {
      who: 'user:ann',
      node: 'ann',
      message: undefined,
      patches: [{ type: 'insert', path: ['cards'], value: ['milk'] }],
    },
  ])
  const older = await ann.history({ limit: 1, before: newest.next as number })
  expect(older.entries).toMatchObject([{ message: 'for the picnic', changes: 1, version: 1 }])
  expect(older.next).toBeUndefined()
  const [{ madeAtMs = 0, storedAtMs = 0 } = {}] = older.entries
  for (const ms of [madeAtMs, storedAtMs]) expect(Math.abs(ms - before)).toBeLessThan(60_000)
})

test('has paths as the events of the document, also where that has one type', async () => {
  const at = await startPeople()
  await at.call('ann', 'PUT', 'docs/note', { type: 'text', value: 'Milk' })
  const note = at.client('ann').open('note', defineSchema({ value: text() }), { type: 'text' })
  expect((await note.history()).entries[0]?.patches).toMatchObject([{ path: ['value'], value: 'Milk' }])
})

test('is empty before the first change, refused to who may not read, and needs the server', async () => {
  const at = await startPeople()
  expect(await at.client('ann').open('new', schema).history()).toEqual({ entries: [], next: undefined })
  await at.call('ann', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  await at.call('ann', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  const refused = at.client('eve').open('plan', schema).history()
  await expect(refused).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  const offline = at.client('ann', { url: closedUrl }).open('plan', schema)
  await expect(offline.history()).rejects.toMatchObject({ code: 'CLIENT_OFFLINE' })
})

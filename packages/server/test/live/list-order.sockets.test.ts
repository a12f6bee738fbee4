/** Lists in the order of a language, over HTTP and live, and the texts that they cut. */
import { collection } from '@joinery/client'
import { defineSchema, lww } from '@joinery/core'
import { expect, test } from 'vitest'
import type { PeopleServer } from './people.ts'
import { startTeam } from './team.ts'

const options = { schema: defineSchema({ name: lww<string>() }), fields: ['name'] } as const
const NAMES = ['Zucchini', 'Teil 10', 'Äpfel', 'birnen', 'Teil 2', 'Éclair']
const GERMAN = ['Äpfel', 'birnen', 'Éclair', 'Teil 2', 'Teil 10', 'Zucchini']

const put = (at: PeopleServer, id: number, value: string, type = 'lww') =>
  at.call('anna', 'PUT', `docs/food%2F${id}`, { type: 'doc', value: { name: { type, value } } })

const get = (at: PeopleServer, query: Record<string, string>) =>
  at.call('ben', 'GET', `lists?${new URLSearchParams({ prefix: 'food/', fields: 'name', sort: 'name', ...query })}`)

const namesOf = ({ items }: { readonly items: readonly { readonly fields: { readonly name?: string } }[] }) =>
  items.map(({ fields }) => fields.name)

async function startWithFood(): Promise<PeopleServer> {
  const at = await startTeam()
  for (const [i, name] of NAMES.entries()) await put(at, i, name)
  return at
}

test.each([
  [{}, ['birnen', 'Teil 10', 'Teil 2', 'Zucchini', 'Äpfel', 'Éclair']],
  [{ locale: 'de' }, GERMAN],
  [{ locale: 'de', sort: '-name' }, GERMAN.toReversed()],
  [{ locale: 'sv' }, [...GERMAN.slice(1), 'Äpfel']],
  [{ locale: 'de-u-kn-false' }, ['Äpfel', 'birnen', 'Éclair', 'Teil 10', 'Teil 2', 'Zucchini']],
])('pages over HTTP with %j', async (query, expected) => {
  const at = await startWithFood()
  const names: unknown[] = []
  for (let cursor: string | undefined, isFirst = true; isFirst || cursor !== undefined; isFirst = false) {
    const { json } = await get(at, { ...query, limit: '2', ...(cursor && { cursor }) })
    names.push(...namesOf(json))
    cursor = json.cursor
  }
  expect(names).toEqual(expected)
})

test('an invalid locale, and the cursor of another one, are refused', async () => {
  const at = await startWithFood()
  const { cursor } = (await get(at, { locale: 'de', limit: '1' })).json
  for (const query of [{ locale: 'de_DE' }, { locale: '' }, { locale: 'sv', cursor }, { cursor }]) {
    expect((await get(at, query)).status).toBe(400)
  }
  expect(() => collection(at.client('ben'), 'food/', options).find({ locale: 'de_DE' })).toThrow(
    'must be a language tag',
  )
})

test('live lists have the first documents in the order of their own language', async () => {
  const at = await startWithFood()
  const food = collection(at.client('ben'), 'food/', options)
  const lists = [{ locale: 'de', limit: 2 }, { locale: 'sv', limit: 2 }, { locale: 'de' }].map((asked) =>
    food.find({ sort: 'name', ...asked }),
  )
  await Promise.all(lists.map(({ loaded }) => loaded))
  expect(lists.map(namesOf)).toEqual([['Äpfel', 'birnen'], ['birnen', 'Éclair'], GERMAN])
  await put(at, 0, 'Ähre')
  await expect
    .poll(() => lists.slice(0, 2).map(namesOf))
    .toEqual([
      ['Ähre', 'Äpfel'],
      ['birnen', 'Éclair'],
    ])
})

test('long texts and quotations in refusals do not end in half an emoji', async () => {
  const at = await startTeam()
  const start = 'a'.repeat(1023)
  for (const [i, type] of ['text', 'lww'].entries()) await put(at, i, `${start}😀 and more`, type)
  expect(namesOf((await get(at, {})).json)).toEqual([start, start])
  const { json } = await at.call('anna', 'PUT', 'docs/other', { type: `${'a'.repeat(99)}😀`, value: {} })
  expect(json.detail).not.toMatch(/\p{Cs}/u)
})

test('too many documents are refused with advice that works', async () => {
  const at = await startTeam({ serviceLimits: { directoryDocumentsMax: 1 } })
  for (const id of [1, 2]) await put(at, id, 'Soup')
  expect((await get(at, {})).json.detail).toContain('use a longer prefix, or page through GET /v1/docs')
  expect((await get(at, { prefix: 'food/1' })).json.items).toHaveLength(1)
  expect((await at.call('ben', 'GET', 'docs?prefix=food/')).json.documents).toHaveLength(2)
})

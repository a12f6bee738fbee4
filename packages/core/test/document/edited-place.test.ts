/** Whether changes edit one place is told by their bytes, as by what subscribers get. */
import { testActor } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { defineSchema, editedPlace, list, lww, openChange, orSet, SchemaDoc, struct, text } from '../../src/index.ts'

const card = struct({ title: text(), done: lww<boolean>(), at: lww<number>() })
const schema = defineSchema({ notes: text(), cards: list(card), tags: orSet<string>(), place: card })
type Root = SchemaDoc<(typeof schema)['fields']>['root']

const places: Readonly<Record<string, (root: Root) => void>> = {
  notes: ({ notes }) => notes.insert(notes.length, 'ab'),
  'place/title': ({ place }) => place.title.insert(0, 'x'),
  'place/done': ({ place }) => place.done.set(!place.done.value),
  'cards/0/title': ({ cards }) => cards.get(0)?.title.insert(0, 'x'),
  'cards/1/title': ({ cards }) => {
    const { title, at } = cards.get(1) as NonNullable<ReturnType<typeof cards.get>>
    if (title.length > 3) title.delete(0, 2)
    else title.insert(0, 'yz')
    at.set(title.length)
  },
  'cards/0/done': ({ cards }) => cards.get(0)?.done.set(true),
}
/** Each is an edit of its own. */
const others: readonly ((root: Root) => void)[] = [
  ({ tags }) => tags.add('a'),
  ({ cards }) => cards.push({ title: 'new' }),
  ({ cards }) => cards.move(0, 2),
  ({ cards }) => cards.delete(1),
  ({ notes, place }) => {
    notes.insert(0, 'x')
    place.title.insert(0, 'y')
  },
]

it('the place is the same for all changes that edit it, whoever made them, and another one elsewhere', async () => {
  const names = fc.constantFrom(...Object.keys(places))
  await fc.assert(
    fc.property(fc.array(fc.tuple(names, fc.boolean()), { maxLength: 20 }), (edits) => {
      const one = new SchemaDoc({ schema, incarnation: 'i', actor: testActor('a') })
      const begin = one.change(({ cards }) => cards.push({ title: 'a' }, { title: 'b' }, { title: 'c' }))
      const two = new SchemaDoc({ schema, incarnation: 'i', actor: testActor('b') })
      two.apply(begin as Uint8Array)
      const found = new Map<string, string>()
      for (const [name, isSecond] of edits) {
        const [here, there] = isSecond ? [two, one] : [one, two]
        const bytes = here.change(places[name] as (root: Root) => void)
        if (bytes === undefined) continue
        there.apply(bytes)
        const place = editedPlace(openChange(bytes)) ?? expect.fail(name)
        expect(found.get(name) ?? place).toBe(place)
        found.set(name, place)
      }
      expect(new Set(found.values()).size).toBe(found.size)
    }),
  )
})

it('other changes have none', () => {
  const doc = new SchemaDoc({ schema, incarnation: 'i', actor: testActor('a') })
  doc.change(({ cards }) => cards.push({ title: 'a' }, { title: 'b' }, { title: 'c' }))
  for (const other of others) expect(editedPlace(openChange(doc.change(other) as Uint8Array))).toBeUndefined()
})

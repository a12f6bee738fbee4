/** The handles that follow from a JSON Schema. Compiled by `json-of.processes.test.ts`, never run. */
import { type Actor, Doc } from '@joinery/core'
import { fromJsonSchema } from '@joinery/core/json-schema'

declare const actor: Actor

const schema = fromJsonSchema({
  type: 'object',
  properties: {
    name: { type: 'string' },
    state: { enum: ['open', 'done'] },
    notes: { type: 'string', 'x-joinery': 'text' },
    sizes: { type: 'array', items: { type: 'number' } },
    steps: { type: 'array', items: { type: 'object', properties: { done: { type: 'boolean' } } } },
    ages: { type: 'object', additionalProperties: { type: 'integer' } },
    pages: { type: 'array', 'x-joinery': 'tree', items: { properties: { title: { type: 'string' } } } },
  },
})
const doc = new Doc({ schema, actor, incarnation: '' })

doc.change((root) => {
  root.name.set('a')
  root.state.set('done')
  root.notes.insert(0, 'b')
  root.sizes.push(1)
  root.steps.create({ done: true }).done.set(false)
  root.ages.setLww('ada', 36)
  root.pages.create({ title: 'c' }).title.set('d')
  // @ts-expect-error: a number where the schema has a string.
  root.name.set(1)
  // @ts-expect-error: not one of the values.
  root.state.set('waiting')
  // @ts-expect-error: no such field.
  root.steps.create({ ready: true })
})

const referring = fromJsonSchema({
  properties: {
    home: { $ref: '#/definitions/place' },
    notes: { $ref: '#/definitions/words', 'x-joinery': 'text' },
    pair: { type: 'array', items: [{ type: 'string' }, true] },
    anything: true,
  },
  definitions: {
    words: { type: 'string' },
    place: { properties: { city: { $ref: '#/definitions/words' }, near: { $ref: '#/definitions/place' } } },
  },
})

new Doc({ schema: referring, actor, incarnation: '' }).change(({ home, notes, pair, anything }) => {
  home.city.set('Bonn')
  home.near.set(['city'], 'Cologne')
  notes.insert(0, 'a')
  pair.push('a', 1)
  anything.set([1])
  // @ts-expect-error: the definition has no such field.
  home.town.set('Bonn')
})

import { expect, test, vi } from 'vitest'
import { Doc, defineSchema, type JsonValue, list, lww, struct } from '../src/index.ts'
import { fromJsonSchema } from '../src/json-schema.ts'
import { newActor } from '../src/system.ts'

/** Returns a document whose notes are texts, and a change that stores `value` in registers of the same name. */
function start(value: JsonValue) {
  const notes = { $ref: '#/$defs/prose', 'x-joinery': 'text' } as const
  const stops = { type: 'array', items: { type: 'object', properties: { notes } } } as const
  const onWarning = vi.fn()
  const $defs = { prose: { type: ['string', 'number'] } } as const
  const schema = fromJsonSchema({ type: 'object', $defs, properties: { notes, stops } }, { onWarning })
  const former = defineSchema({ notes: lww(), stops: list(struct({ notes: lww() })) })
  const change = new Doc({ schema: former, actor: newActor('ann'), incarnation: 'one' }).change((root) => {
    root.notes.set(value)
    root.stops.create({ notes: value })
  }) as Uint8Array
  return { doc: new Doc({ schema, actor: newActor('ben'), incarnation: 'one' }), change, onWarning }
}

test('each field that hides a value warns once, even if the value arrives after the first access', () => {
  const { doc, change, onWarning } = start('by train')
  expect(doc.root.notes.toJSON()).toBe('')
  expect(onWarning).not.toHaveBeenCalled()
  doc.apply(change)
  for (const record of [doc.root, doc.root, doc.root.stops.at(0)]) expect(record?.notes.toJSON()).toBe('')
  expect(onWarning.mock.calls.flat()).toEqual([
    expect.stringContaining('["notes"]'),
    expect.stringContaining('["stops",0,"notes"]'),
  ])
})

test.each([
  [null, ''],
  [7, ''],
  ['replaced', 'by bus'],
])('the value %j beside the text %j causes no warning', (value, text) => {
  const { doc, change, onWarning } = start(value)
  doc.change(({ notes }) => notes.insert(0, text))
  doc.apply(change)
  expect(doc.root.notes.toJSON()).toBe(text)
  expect(onWarning).not.toHaveBeenCalled()
})

/** A map's `set` with the types that `fromJsonSchema` makes. */
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Doc, type JsonValue, type OrMap } from '../src/index.ts'
import { fromJsonSchema, type JsonSchema } from '../src/json-schema.ts'
import { testActor } from './fuzz/actors.ts'

const nullable = (type: string, rest: JsonSchema): JsonSchema => ({ type, nullable: true, ...rest })
const leaves = {
  x: { type: 'number' },
  points: nullable('array', { items: { type: 'number' } }),
  label: nullable('string', { 'x-joinery': 'text' }),
  votes: nullable('number', { 'x-joinery': 'pncounter' }),
} as const
const part = nullable('object', { properties: leaves })
const shape: JsonSchema = {
  type: 'object',
  properties: {
    ...leaves,
    stroke: part,
    parts: nullable('array', { items: part }),
    named: nullable('object', { additionalProperties: part }),
  },
}
const schema = fromJsonSchema({ type: 'object', properties: { shapes: { additionalProperties: shape } } })

const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: 'here' })
type Canvas = ReturnType<typeof open>
const set = (doc: Canvas, value: unknown) =>
  doc.change(({ shapes }) => void (shapes as unknown as OrMap).set('a', value as JsonValue))
const read = (doc: Canvas): unknown => JSON.parse(JSON.stringify(doc)).shapes?.a

test.each([
  [{ x: 1 }, { x: 2 }],
  [{ x: 1 }, { x: 2, extra: 1 }],
  [
    { x: 1, stroke: null },
    { x: 2, stroke: null },
  ],
  [{ stroke: null }, { stroke: { x: 1 } }],
  [{ stroke: { x: 1 } }, { stroke: null }],
  [{ x: 1, stroke: null }, { x: 1 }],
  [
    { points: [1, 2], extra: 1 },
    { points: [1, 2], extra: 2 },
  ],
  [{ points: null }, { points: [1] }],
  [{ parts: [null, { x: 1 }] }, { parts: [{ x: 2 }, null, null] }],
  [{ named: { a: null, b: { x: 1 } } }, { named: { a: { x: 1 }, b: null } }],
])('replaces %j with %j', (first, second) => {
  const doc = open('a')
  for (const value of [first, second]) set(doc, value)
  expect(read(doc)).toEqual(second)
})

test('writes only what differs', () => {
  const [a, b] = [open('a'), open('b')]
  const start = { x: 1, extra: 1, stroke: null, parts: [{ id: 'p', x: 1, points: null }] }
  set(a, start)
  b.apply(a.snapshot())
  set(a, { ...start, x: 2, parts: [{ id: 'p', x: 2, points: null }] })
  set(b, { ...start, extra: 2, parts: [{ id: 'p', x: 1, points: [1] }] })
  a.apply(b.snapshot())
  expect(read(a)).toEqual({ x: 2, extra: 2, stroke: null, parts: [{ id: 'p', x: 2, points: [1] }] })
})

/** A field that is empty or null may be left out, or show as empty. */
function contentOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value || undefined
  if (Array.isArray(value)) return value.length > 0 ? value.map(contentOf) : undefined
  const members = Object.entries(value).map(([name, member]) => [name, contentOf(member)])
  return members.some(([, member]) => member) ? Object.fromEntries(members) : undefined
}

const number = fc.integer({ min: 1, max: 3 })
const record = (fields: Record<string, fc.Arbitrary<unknown>>) =>
  fc.record({ ...fields, extra: fc.option(number) }, { requiredKeys: ['extra'] })
const leafValues = {
  x: number,
  points: fc.option(fc.array(number, { maxLength: 3 })),
  label: fc.constantFrom(null, '', 'a', 'ab'),
  votes: fc.option(number),
}
const partValue = fc.option(record(leafValues))
const shapeValue = record({
  ...leafValues,
  stroke: partValue,
  parts: fc.option(fc.array(partValue, { maxLength: 3 })),
  named: fc.option(fc.dictionary(fc.constantFrom('a', 'b'), partValue)),
})

test('any value replaces any other, reaches other replicas, and is undone', async () => {
  await fc.assert(
    fc.property(fc.array(shapeValue, { minLength: 2, maxLength: 4 }), (values) => {
      const [doc, other] = [open('a'), open('b')]
      const undo = doc.undoManager({ groupMs: 0 })
      const expectAfter = (change: Uint8Array | undefined, value: unknown): void => {
        if (change !== undefined) other.apply(change)
        expect(contentOf(read(doc))).toEqual(contentOf(value))
        expect(read(other)).toEqual(read(doc))
      }
      for (const [i, value] of values.entries()) {
        undo.clear()
        expectAfter(set(doc, value), value)
        expectAfter(undo.undo(), values[i - 1])
        expectAfter(undo.redo(), value)
      }
    }),
    { numRuns: Math.ceil(historyRuns / 4), seed: historySeed },
  )
})

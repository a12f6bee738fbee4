/**
 * Schemas from JSON Schema and back: types that store what the JSON Schema describes, and a description that documents
 * satisfy.
 */
import { expect, test } from 'vitest'
import {
  Doc,
  defineSchema,
  type JsonValue,
  json,
  list,
  lww,
  orMap,
  orSet,
  pnCounter,
  SchemaDoc,
  struct,
  text,
  tree,
} from '../src/index.ts'
import { describeSchemas, fromJsonSchema, type JsonSchema, toJsonSchema } from '../src/json-schema.ts'
import { testActor } from './fuzz/actors.ts'
import { INCARNATION } from './fuzz/documents.ts'

const task = {
  type: 'object',
  title: 'A task',
  required: ['name'],
  properties: {
    name: { type: 'string', maxLength: 80 },
    state: { enum: ['open', 'done'] },
    notes: { type: 'string', 'x-joinery': 'text' },
    votes: { type: 'integer', 'x-joinery': 'pncounter' },
    labels: { type: 'array', items: { type: 'string' }, uniqueItems: true },
    sizes: { type: 'array', items: { type: 'number' } },
    steps: { type: 'array', items: { $ref: '#/$defs/step' } },
    people: { type: 'object', additionalProperties: { type: 'object', properties: { age: { type: 'integer' } } } },
    pages: { type: 'array', 'x-joinery': 'tree', items: { type: 'object', properties: { title: { type: 'string' } } } },
    settings: { type: 'object' },
  },
  $defs: { step: { type: 'object', properties: { done: { type: 'boolean' } } } },
} as const

test('a document holds what a JSON Schema describes, with typed handles', () => {
  const schema = fromJsonSchema(task)
  const doc = new Doc({ schema, actor: testActor('a'), incarnation: INCARNATION })
  doc.change((root) => {
    root.name.set('Paint')
    root.state.set('open')
    root.notes.insert(0, 'Two coats')
    root.votes.increment(2)
    root.labels.add('home')
    root.sizes.push(1, 2)
    root.people.open('ada').age.set(36)
    root.pages.create({ title: 'Colours' }, { id: 'p' })
    root.settings.set(['size'], 2)
  })
  doc.change((root) => void root.steps.create({ done: true }))
  expect(doc.toJSON()).toEqual({
    name: 'Paint',
    state: 'open',
    notes: 'Two coats',
    votes: 2,
    labels: ['home'],
    sizes: [1, 2],
    steps: [{ done: true }],
    people: { ada: { age: 36 } },
    pages: [{ id: 'p', title: 'Colours', children: [] }],
    settings: { size: 2 },
  })
})

test('nothing of the JSON Schema is lost on the way back', () => {
  expect(toJsonSchema(fromJsonSchema(task))).toEqual(task)
})

test('a schema is described so that the same types come of it', () => {
  const page = struct({ title: lww<string>() })
  const schema = defineSchema({
    ...{ title: lww<string>(), body: text(), votes: pnCounter(), tags: orSet<string>(), sizes: list<number>() },
    ...{ cards: list(page), people: orMap(page), any: orMap(), pages: tree(page), data: json() },
  })
  const described = toJsonSchema(schema)
  expect(described).toEqual(JSON.parse(JSON.stringify(described)))
  expect(described.properties?.cards).toEqual({
    type: 'array',
    items: { type: 'object', properties: { title: {} } },
  })
  const again = fromJsonSchema(described)
  expect(tagsOf(again)).toEqual(tagsOf(schema))
})

interface Tagged {
  readonly tag: number
  readonly inner?: readonly Tagged[]
}

/** The types in a schema. A map of plain values may have their type or none. */
function tagsOf({ tag, inner = [] }: Tagged): unknown {
  return [tag, ...inner.filter((each) => tag !== 11 || each.tag !== 7).map(tagsOf)]
}

test.each<[string, JsonSchema, string]>([
  ['no object', { type: 'string' }, 'a document is an object'],
  [
    'an unknown type',
    { properties: { a: { 'x-joinery': 'tekst' as 'text' } } },
    '#/properties/a: unknown type "tekst"',
  ],
  ['a broken $ref', { properties: { a: { $ref: '#/$defs/b' } } }, '#/properties/a: cannot resolve $ref "#/$defs/b"'],
  ['a tree of texts', { properties: { a: { 'x-joinery': 'tree', items: {} } } }, 'the items of a tree'],
])('%s is refused, and the message says where', (_, schema, message) => {
  expect(() => fromJsonSchema(schema)).toThrow(message)
})

/** A record after it was created and sent to a replica that knows only the types of the schema. */
function stored(record: Parameters<typeof fromJsonSchema>[0], value: JsonValue): unknown {
  const schema = defineSchema({ records: list(fromJsonSchema(record)) })
  const [a, b] = ['a', 'b'].map((name) => new SchemaDoc({ schema, actor: testActor(name), incarnation: INCARNATION }))
  b?.apply(a?.change(({ records }) => void records.create(value as never)) as Uint8Array)
  return b?.root.records.toJSON()[0]
}

const place = { type: 'object', properties: { city: { type: 'string' } } }

test.each<[string, object]>([
  ['#/definitions/a', { definitions: { a: place } }],
  ['#/$defs/a%20b~1c/items', { $defs: { 'a b/c': { items: place } } }],
  ['#a', { $defs: { b: { ...place, $anchor: 'a' } } }],
  ['#a', { definitions: { b: { ...place, $id: '#a' } } }],
  ['b.json', { $defs: { b: { $id: 'https://example.com/b.json', $ref: '#/$defs/c', $defs: { c: place } } } }],
])('the reference %s is followed', ($ref, rest) => {
  const { fields } = fromJsonSchema({ properties: { home: { $ref } }, ...rest })
  expect(Object.keys(fields.home.fields ?? {})).toEqual(['city'])
})

test.each<[string, Parameters<typeof fromJsonSchema>[0], JsonValue]>([
  ['other members', { properties: { a: { type: 'array' } } }, { a: [1], b: { c: 2 } }],
  ['null for an object', { properties: { a: { ...place, type: ['object', 'null'] } } }, { a: null }],
  [
    'a string among records',
    { properties: { a: { type: 'array', items: { properties: {} } } } },
    { a: ['b', { c: 1 }] },
  ],
  [
    'a pattern',
    { properties: { a: { additionalProperties: place, patternProperties: { x: true } } } },
    { a: { x: 1 } },
  ],
  [
    'itself',
    { properties: { parts: { type: 'array', items: { $ref: '#' } } } },
    { parts: [{ parts: [{ parts: [] }] }] },
  ],
  ['what another file describes', { properties: { a: { $ref: 'https://example.com/a.json' } } }, { a: { b: 1 } }],
  [
    'closed alternatives',
    { oneOf: [{ properties: { a: { ...place, additionalProperties: false } } }, { properties: { a: {} } }] },
    { a: { b: 1 } },
  ],
  ['alternatives', { oneOf: [{ properties: { a: place } }, { properties: { a: { type: 'number' } } }] }, { a: 1 }],
])('a record holds %s', (_, record, value) => {
  expect(stored(record, value)).toEqual(value)
})

test('a record refuses what its schema excludes', () => {
  expect(() => stored({ ...place, additionalProperties: false }, { town: 'a' })).toThrow('no "town"')
  expect(() => stored({ properties: { home: place } }, { home: null })).toThrow('no "home" of this type')
})

test('the types of definitions that refer to each other do not depend on the order of properties', () => {
  const $defs = { a: { properties: { b: { $ref: '#/$defs/b' } } }, b: { properties: { a: { $ref: '#/$defs/a' } } } }
  const [a, b] = [{ $ref: '#/$defs/a' }, { $ref: '#/$defs/b' }]
  const [one, other] = [
    { a, b },
    { b, a },
  ].map((properties) => tagsOf(fromJsonSchema({ properties, $defs }).fields.a))
  expect(one).toEqual(other)
})

test('a keyword beside a reference applies, and combined schemas add fields', () => {
  const { fields } = fromJsonSchema({
    properties: { notes: { $ref: '#/$defs/words', 'x-joinery': 'text' } },
    allOf: [place],
    $defs: { words: { type: 'string' } },
  })
  expect([fields.notes.tag, Object.keys(fields)]).toEqual([text().tag, ['notes', 'city']])
})

test('fields that are left out while they are empty are not required', () => {
  const step = { required: ['name', 'tags'], properties: { name: { type: 'string' }, tags: { type: 'array' } } }
  const described = toJsonSchema(fromJsonSchema({ properties: { step: { $ref: '#/$defs/step' } }, $defs: { step } }))
  expect([described.$defs?.step?.required, step.required]).toEqual([['name'], ['name', 'tags']])
})

test('a description has the JSON Schema from which its schema was made', () => {
  const source = { type: 'object', properties: { title: { type: 'string' } }, required: ['title'] } as const
  expect(describeSchemas({ task: fromJsonSchema(source) })[0]?.constraints).toMatchObject(source)
})

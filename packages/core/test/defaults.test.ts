import { describe, expect, test } from 'vitest'
import { unset, withDefaults } from '../src/defaults.ts'
import {
  Doc,
  defineMigration,
  defineSchema,
  type FieldSpecs,
  list,
  lww,
  orMap,
  richText,
  type Schema,
  struct,
  text,
  tree,
} from '../src/index.ts'
import { fromJsonSchema, toJsonSchema } from '../src/json-schema.ts'
import { newActor } from '../src/system.ts'

const card = withDefaults(struct({ name: lww<string>(), size: lww<number>() }, { required: ['size'] }), { size: 1 })
const fields = {
  status: lww<string | null>(),
  owner: lww<string>(),
  list: list(card),
  map: orMap(card),
  tree: tree(card),
}
const open = <S extends FieldSpecs>(schema: Schema<S>, name = 'ann') =>
  new Doc({ schema, actor: newActor(name), incarnation: 'test' })

const plain = defineSchema(fields)
const schema = withDefaults(plain, { status: 'open' })
const reloaded = (doc: { snapshot(): Uint8Array }, name = 'ben') =>
  Doc.load(doc.snapshot(), { schema, actor: newActor(name) })

test('a field reads as its default until it is written, even with null', () => {
  const doc = open(schema)
  const { status } = doc.root
  expect([status.value, status.toJSON(), doc.toJSON()]).toEqual(['open', 'open', { status: 'open' }])
  expect(JSON.stringify(doc.root)).toBe('{"status":"open"}')
  doc.change(() => status.set(null))
  expect([status.value, doc.toJSON(), reloaded(doc).toJSON()]).toEqual([null, { status: null }, { status: null }])
})

test('records in lists, maps and trees have their defaults, which are not stored', () => {
  const doc = open(schema)
  doc.change((root) => {
    root.list.create({ name: 'a' })
    root.map.set('key', { name: 'b' })
    root.tree.create({ name: 'c' })
  })
  const copy = reloaded(doc)
  expect(copy.toJSON()).toMatchObject({ list: [{ size: 1 }], map: { key: { size: 1 } }, tree: [{ size: 1 }] })
  expect(copy.root.map.get('key')?.size.value).toBe(1)
  expect(JSON.stringify(Doc.load(doc.snapshot(), { actor: newActor('cy') }))).not.toMatch(/size|status/)
})

test('unset restores the default on every replica, and can be undone and redone', () => {
  const doc = open(schema)
  doc.change(({ status, owner, map }) => {
    status.set('closed')
    owner.set('Ann')
    map.set('key', { name: 'a', size: 5 })
  })
  const [written, copy, undo] = [doc.toJSON(), reloaded(doc), doc.undoManager()]
  const change = doc.change(({ status, owner, map }) => {
    unset(status)
    unset(owner)
    unset(map.open('key').size)
  })
  copy.apply(change as Uint8Array)
  const cleared = { status: 'open', map: { key: { name: 'a', size: 1 } } }
  expect([doc.toJSON(), copy.toJSON()]).toEqual([cleared, cleared])
  expect(doc.change(({ status }) => unset(status))).toBeUndefined()
  undo.undo()
  expect(doc.toJSON()).toEqual(written)
  undo.redo()
  expect(doc.toJSON()).toEqual(cleared)
})

test.each(['ann', 'zoe'])('the last of set and unset in a change of %s counts', (name) => {
  const doc = open(schema, name)
  doc.change(({ status, owner }) => {
    status.set('closed')
    unset(status)
    owner.set('Ann')
    unset(owner)
    owner.set('Ben')
  })
  expect([doc.toJSON(), reloaded(doc).toJSON()]).toEqual(Array(2).fill({ status: 'open', owner: 'Ben' }))
})

test('a concurrent write wins over unset', () => {
  const doc = open(schema)
  doc.change(({ status }) => status.set('closed'))
  const copy = reloaded(doc)
  const timeMicros = doc.root.status.timeMicros + 3
  const written = copy.change(({ status }) => status.set('blocked'), { timeMicros }) as Uint8Array
  copy.apply(doc.change(({ status }) => unset(status), { timeMicros: timeMicros + 1000 }) as Uint8Array)
  doc.apply(written)
  expect([doc.root.status.value, copy.root.status.value]).toEqual(['blocked', 'blocked'])
})

test('a write after unset counts if the removed value is one microsecond old', () => {
  const doc = open(schema)
  doc.change(({ status }) => status.set('closed'), { timeMicros: 10 })
  const replace = (): void => {
    unset(doc.root.status)
    doc.root.status.set('blocked')
  }
  doc.change(replace, { timeMicros: 11 })
  expect(doc.root.status.value).toBe('blocked')
})

test('a handle follows a change that is rolled back', () => {
  const doc = open(schema)
  const { status } = doc.root
  const fail = (): void => {
    status.set('closed')
    throw new Error('failed')
  }
  expect(() => doc.change(fail)).toThrow('failed')
  expect(status.value).toBe('open')
})

test('a migration does not overwrite a value that was written before it', () => {
  const from = defineSchema({ owner: lww<string>() })
  const migration = defineMigration({ name: 'status', from, to: schema }, ({ status }) => status.set('migrated'))
  const doc = open(schema)
  doc.change(({ status }) => status.set('closed'))
  doc.apply(migration.change(doc.snapshot()))
  expect(doc.root.status.value).toBe('closed')
})

test.each<[string, () => unknown]>([
  ['CORE_SCHEMA_INVALID', () => withDefaults(struct({ notes: text() }), { notes: '' as never })],
  ['CORE_SCHEMA_INVALID', () => withDefaults(card, { toString: 1 } as never)],
  ['CORE_SCHEMA_INVALID', () => withDefaults(richText() as never, {})],
  ['CORE_VALUE_INVALID', () => withDefaults(card, { size: Number.NaN })],
])('an invalid default throws %s', (code, define) => {
  expect(define).toThrow(expect.objectContaining({ code }))
})

describe('JSON Schema', () => {
  test('has the defaults, which are read back on request', () => {
    const described = toJsonSchema(withDefaults(defineSchema(fields), { status: null }))
    expect(described.properties).toMatchObject({
      status: { default: null },
      list: { items: { properties: { size: { default: 1 } } } },
    })
    const read = fromJsonSchema(described, { defaults: true })
    expect(toJsonSchema(read)).toEqual(described)
    const source = open(defineSchema(fields))
    source.change((root) => root.list.create({ name: 'a' }))
    const doc = Doc.load(source.snapshot(), { schema: read, actor: newActor('ben') })
    const expected = { status: null, list: [{ name: 'a', size: 1 }] }
    expect([doc.toJSON(), JSON.parse(JSON.stringify(doc.root))]).toEqual([expected, expected])
    expect(open(fromJsonSchema(described)).toJSON()).toEqual({})
  })

  test("a property's default precedes that of its reference, and only registers have one", () => {
    const size = { $ref: '#/$defs/size' }
    const properties = { a: size, b: { ...size, default: 2 }, c: { type: 'array', default: [] } }
    const schema = fromJsonSchema({ properties, $defs: { size: { type: 'number', default: 1 } } }, { defaults: true })
    expect(open(schema).toJSON()).toEqual({ a: 1, b: 2 })
  })
})

/** Stored fields that a schema lacks, in migrations and after them. */
import { expect, test } from 'vitest'
import {
  allTypes,
  defineMigration,
  defineSchema,
  type FieldSpecs,
  list,
  lww,
  orMap,
  type Schema,
  SchemaDoc,
  struct,
  tree,
} from '../../src/index.ts'
import { fromJsonSchema } from '../../src/json-schema.ts'
import { testActor } from '../fuzz/actors.ts'

const around = <S extends FieldSpecs>(fields: S) => {
  const deal = struct(fields)
  return defineSchema({ deals: list(deal), byKey: orMap(deal), cards: tree(struct({ deal })) })
}
const first = around({ name: lww<string>(), won: lww<boolean>() })

function stored(): Uint8Array {
  const doc = new SchemaDoc({ schema: first, actor: testActor('old'), incarnation: 'here' })
  const deal = { name: 'A', won: true }
  doc.change(({ deals, byKey, cards }) => {
    deals.create(deal)
    byKey.set('a', deal)
    cards.create({ deal }, { id: 'a' })
  })
  return doc.snapshot()
}

function migrated<S extends FieldSpecs>(schema: Schema<S>, snapshot = stored()): SchemaDoc<S> {
  const doc = SchemaDoc.load<S>(snapshot, { schema, actor: testActor('new'), types: allTypes })
  for (const { change } of schema.migrations ?? []) doc.apply(change(doc.snapshot(), allTypes))
  return doc
}

const everywhere = (deal: object) => ({ deals: [deal], byKey: { a: deal }, cards: [{ id: 'a', deal, children: [] }] })

test('a migration sees only the fields of its schemas', () => {
  const [from, to] = [around({ name: lww<string>() }), around({ name: lww<string>() })]
  const seen: unknown[] = []
  defineMigration({ name: 'look', from, to }, (root, old) => void seen.push(old.toJSON(), root.deals.toJSON()))
  migrated(to)
  expect(seen).toEqual([everywhere({ name: 'A' }), [{ name: 'A' }]])
})

test('a migration sees the additional properties that a JSON Schema allows', () => {
  const seenWith = (additionalProperties: boolean): unknown => {
    const items = { type: 'object', properties: { name: { type: 'string' } }, additionalProperties } as const
    const from = fromJsonSchema({ type: 'object', properties: { deals: { type: 'array', items } } })
    const to = defineSchema({ copy: lww() })
    defineMigration({ name: 'copy', from, to }, (root, old) => root.copy.set(old.deals.toJSON()))
    return migrated(to).root.copy.value
  }
  expect([seenWith(true), seenWith(false)]).toEqual([[{ name: 'A', won: true }], [{ name: 'A' }]])
})

test('a record can be copied after a migration has dropped its field, also in later releases', () => {
  const [second, third] = [around({ name: lww<string>() }), around({ name: lww<string>() })]
  defineMigration({ name: 'drop', from: first, to: second }, () => {})
  defineMigration({ name: 'later', from: second, to: third }, () => {})
  for (const doc of [migrated(second), migrated(third)]) {
    doc.change(({ deals }) => deals.create(deals.get(0)?.toJSON()))
    expect(doc.toJSON().deals).toEqual([{ name: 'A', won: true }, { name: 'A' }])
  }
})

test('a migration can write a record back with the field that it drops', () => {
  const to = around({ name: lww<string>(), status: lww<string>() })
  defineMigration({ name: 'status', from: first, to }, (root, old) =>
    root.byKey.set('a', { ...old.byKey.get('a')?.toJSON(), status: 'won' }),
  )
  expect(migrated(to).toJSON().byKey).toEqual({ a: { name: 'A', status: 'won', won: true } })
})

/** A to-do application in its first release, and the ways in which a second one may migrate it. */
import { outdatedBatches } from '../../src/conversion/batches.ts'
import { Conversion } from '../../src/conversion/convert.ts'
import { atLevel } from '../../src/conversion/levels.ts'
import { storedMigration } from '../../src/document/migration-change.ts'
import { planOf } from '../../src/document/migration-plan.ts'
import {
  allTypes,
  defineMigration,
  defineSchema,
  ewFlag,
  HybridClock,
  json,
  list,
  lww,
  openChange,
  orMap,
  orSet,
  pnCounter,
  richText,
  type Schema,
  SchemaDoc,
  struct,
  text,
  tree,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const fields = {
  rows: list(struct({ name: lww<string>(), done: lww<boolean>(), tag: lww<string>() })),
  notes: text(),
  price: lww<number>(),
  votes: pnCounter(),
}
export const first = defineSchema(fields)

function release(name: string, changed: object, step: (root, old) => void, from: Schema = first): Schema {
  const to = defineSchema({ ...from.fields, ...changed })
  defineMigration({ name, from, to }, step)
  return to
}

const status = release('status', { rows: list(struct({ name: lww(), status: lww(), tag: lww() })) }, (root, old) => {
  for (const row of old.rows) root.rows.byId(row.id).status.set(row.done.value ? 'won' : 'open')
})
const task = struct({ title: lww(), isDone: ewFlag() })
const taskOf = (row) => ({ title: row.name.value, isDone: row.done.value === true })

export const releases = {
  status,
  'two steps': release(
    'stage',
    { rows: list(struct({ name: text(), stage: lww(), tag: lww() })) },
    (root, old) => {
      for (const row of old.rows) {
        root.rows.byId(row.id).stage.set(row.status.value === 'won' ? 2 : 1)
        root.rows.byId(row.id).name.insert(0, row.name.value)
      }
    },
    status,
  ),
  split: release('split', { rows: list(struct({ given: lww(), family: lww() })) }, (root, old) => {
    for (const { id, name } of old.rows) {
      const [given, family = 'Fox'] = name.value.split(' ')
      root.rows.byId(id).given.set(given)
      root.rows.byId(id).family.set(family)
    }
  }),
  'in place': release('cents', {}, (root, old) => root.price.set((old.price.value ?? 0) * 100)),
  'only if set': release('won', { won: orSet(), last: lww() }, (root, old) => {
    for (const row of old.rows) {
      if (!row.done.value) continue
      root.won.add(row.name.value)
      root.last.set(row.name.value)
    }
  }),
  'another list': release('tasks', { tasks: list(task) }, (root, old) => {
    for (const row of old.rows) root.tasks.create(taskOf(row))
  }),
  'plain values': release('names', { names: list() }, (root, old) => {
    for (const row of old.rows) root.names.push(row.name.value)
  }),
  'a map': release('map', { byId: orMap(task) }, (root, old) => {
    for (const row of old.rows) root.byId.set(row.id, taskOf(row))
  }),
  'a tree': release('tree', { outline: tree(task) }, (root, old) => {
    const folders = { true: root.outline.create({ title: 'Done' }), false: root.outline.create({ title: 'Open' }) }
    for (const row of old.rows) root.outline.create(taskOf(row), folders[`${row.done.value === true}`].id)
  }),
  references: release(
    'tags',
    { tags: list(struct({ label: lww() })), rows: list(struct({ name: lww(), done: lww(), tagId: lww() })) },
    (root, old) => {
      const ids = new Map()
      for (const { id, tag } of old.rows) {
        const tagId = ids.getOrInsertComputed(tag.value, (label) => root.tags.create({ label }).id)
        root.rows.byId(id).tagId.set(tagId)
      }
    },
  ),
  'rich text': release('rich', { notes: richText() }, (root, old) => root.notes.insert(0, `${old.notes}`)),
  'a counter': release('points', { points: pnCounter() }, (root, old) =>
    root.points.increment(50 + 2 * old.votes.value),
  ),
  json: release('json', { data: json() }, (root, old) => {
    for (const row of old.rows) root.data.set([row.name.value], { done: row.done.value === true })
  }),
} satisfies Record<string, Schema>

export const moved = release('moved', { tasks: list(task) }, (root, old) => {
  for (const row of old.rows) root.tasks.create(taskOf(row))
  root.rows.clear()
})

const card = struct({ name: text(), done: lww(), status: lww(), tag: lww() })
/** The second step copies whole records, and keeps their ids. */
export const cards = release(
  'cards',
  { cards: tree(card) },
  (root, old) => {
    for (const row of old.rows) root.cards.create(row.toJSON(), { id: row.id })
  },
  status,
)

const summary = struct({ label: lww(), state: lww(), group: lww() })
/** Reads all fields of a record before it writes any, and copies none of them unchanged. */
const summaries = release('summaries', { summaries: list(summary) }, (root, old) => {
  for (const { name, done, tag } of old.rows)
    root.summaries.create({ label: `${name.value}!`, state: done.value ? 'won' : 'open', group: `#${tag.value}` })
})
export const computed = release(
  'computed',
  { computed: tree(summary) },
  (root, old) => {
    for (const each of old.summaries) root.computed.create(each.toJSON())
  },
  summaries,
)

export const score = release('score', { score: lww(), count: lww() }, (root, old) => {
  root.score.set(2 * old.votes.value)
  root.count.set(old.rows.length)
})

export const choosy = release('choosy', { cents: lww(), words: text() }, (root, old) => {
  if (old.price.value < 0) throw new Error('a negative price')
  root.cents.set((old.price.value ?? 0) * 100)
  root.words.insert(0, `${old.notes}`)
})

let nowMs = 1_000

/** Each change is later than all before it. */
export function open(name: string, schema: Schema, parts: readonly Uint8Array[] = []) {
  const actor = {
    id: atLevel(testActor(name).id, schema.migrations?.length ?? 0),
    clock: new HybridClock(() => ++nowMs),
  }
  const doc = new SchemaDoc({ schema, actor, incarnation: 'doc', types: allTypes })
  for (const part of parts) doc.apply(part)
  return doc
}

/** Returns the changes of all migrations. */
export function migrate(schema: Schema, parts: readonly Uint8Array[]): Uint8Array[] {
  const doc = open('migrator', schema, parts)
  return schema.migrations.map((migration) => {
    const { bytes } = storedMigration(openChange(migration.change(doc.snapshot(), allTypes)))
    doc.apply(bytes)
    return bytes
  })
}

/** Does what a page of the new release does with its unsent edits. */
export function convert(schema: Schema, history: readonly Uint8Array[], edits: readonly Uint8Array[]) {
  const doc = open(`reloaded ${nowMs}`, schema, [...history, ...edits])
  const made: Uint8Array[] = []
  doc.subscribe(({ bytes }) => made.push(bytes))
  const migrations = schema.migrations.map((migration) => planOf(migration).convertible)
  const conversion = new Conversion(migrations, allTypes, doc)
  for (const batch of outdatedBatches({ history, edits, outgoing: [] }, migrations.length)) conversion.add(batch)
  return { doc, made, unconverted: conversion.unconverted }
}

/** The simulated application's document. */
import type { DocOf } from '@joinery/client'
import type { FileValue } from '@joinery/client/files'
import * as core from '@joinery/core'
import { defineSeed } from '@joinery/core'
import { type Features, FIELDS, type Field } from '../history.ts'

export const [ORIGIN, TENANT, DOCUMENT] = ['http://localhost', 'acme', 'board']
export const KEY = { tenant: TENANT, id: DOCUMENT }
export const MIGRATED = 'migrated once'

const replaceable = () => core.struct({ text: core.text(), list: core.list<string>(), counter: core.pnCounter() })

export function createSchema() {
  const card = core.struct({
    name: core.lww<string>(),
    notes: core.text(),
    steps: core.list<string>(),
    votes: core.pnCounter(),
  })
  const fields = {
    text: core.text(),
    richText: core.richText(),
    list: core.list<string>(),
    set: core.orSet<string>(),
    register: core.mvRegister<string>(),
    counter: core.pnCounter(),
    json: core.json(),
    records: core.list(card),
    map: core.orMap(card),
    tree: core.tree(card),
    graph: core.graph({ node: card }),
    /** The server's policy refuses edits of this field at times. */
    guarded: core.text(),
    files: core.list<FileValue>(),
    migration: core.text(),
    /** The second release has `migrated` instead. */
    outdated: replaceable(),
  }
  return core.defineSchema(fields)
}

export type Schema = ReturnType<typeof createSchema>
export type Board = DocOf<Schema>
export type Root = Board['root']
export type Card = ReturnType<Root['records']['create']>

/** Writes the initial content of the fields that a history edits. */
export function fill(root: Root, features: Features): void {
  let count = 10
  const mark = () => `first${count++}`
  const sentence = () => `${mark()} ${mark()} ${mark()} `
  const card = (name: string) => ({ name, notes: sentence(), steps: [mark(), mark()] })
  const add: Record<Field, (name: string) => unknown> = {
    text: () => root.text.append(sentence()),
    guarded: () => root.guarded.append(sentence()),
    richText: () => root.richText.insert(0, sentence()),
    list: (name) => root.list.push(name, mark()),
    json: (name) => root.json.push(['items'], name),
    set: (name) => root.set.add(name),
    register: (name) => root.register.set(name),
    counter: () => undefined,
    records: (name) => root.records.create(card(name)),
    tree: (name) => root.tree.create(card(name)),
    map: (name) => root.map.set(name, card(name)),
    graph: (name) => root.graph.create(card(name), { id: name }),
  }
  root.json.set(['title'], sentence())
  for (const field of [...FIELDS, ...FIELDS]) if (features.has(field)) add[field](mark())
}

/** The seed of a `later` version of the application writes one more value. */
export function seedOf(schema: Schema, features: Features, version: 'first' | 'later') {
  return defineSeed(schema, (root) => {
    fill(root, features)
    if (version === 'later') root.json.set(['theme'], 'dark')
  })
}

export type SecondRoot = Root & { readonly migrated: Root['outdated'] }

export function secondRelease(from: Schema): Schema {
  const to = core.defineSchema({ ...from.fields, migrated: replaceable() })
  core.defineMigration({ name: 'note', from, to }, ({ migration, migrated }, { outdated }) => {
    migration.append(MIGRATED)
    migrated.text.append(outdated.text.toString())
    migrated.list.push(...outdated.list)
    if (outdated.counter.value > 0) migrated.counter.increment(outdated.counter.value)
  })
  return to
}

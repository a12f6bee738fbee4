// Integration test: many random inputs.
/** A request means what the same edit means on a device that went offline at the version that its author read. */

import { Doc, type JsonValue, openChange, Struct } from '@joinery/core'
import { type Found, fieldsOf, isObject, type JsonObject } from '@joinery/core/internal'
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { entriesOf } from '../../src/content/entries.ts'
import { prepare } from '../../src/content/prepare.ts'
import { put } from '../../src/content/records/operations.ts'
import { contentOf, placeName } from '../../src/content/records/places.ts'
import { withRecordIds } from '../../src/content/records/record-ids.ts'
import { restoreDocument } from '../../src/content/records/restore.ts'
import { typeOf } from '../../src/content/records/types.ts'
import { loadConverters } from '../../src/content/rich-text/load.ts'
import { Arrivals } from '../../src/documents/arrivals.ts'
import type { ExistingDocument } from '../../src/documents/loaded-document.ts'
import type { Operation, OpsRequest } from '../../src/types.ts'
import { actor, caller, moment, request as write } from './direct.ts'
import { type Canvas, editRandomly, fill, schema } from './shapes.ts'

const SEEDS = process.env.JOINERY_SOAK ? 150 : 5

/** A server that has the first change of a device as version 1. */
function start() {
  const device: Canvas = new Doc({ schema, actor: actor('device'), incarnation: 'one' })
  const first = device.change(({ rows, named }) => {
    named.set('a', {})
    for (const shape of [rows.create(), named.get('a')!]) fill(shape)
  })!
  const [server, past] = ['server', 'past'].map((name) => Doc.load(first, { actor: actor(name) })) as [Doc, Doc]
  const author: Canvas = Doc.load(first, { schema, actor: actor('author') })
  const arrivals = new Arrivals()
  let version = 0
  const receive = (change: Uint8Array | undefined) => {
    if (change === undefined) return
    const { actor: id, first: from, length } = openChange(change).header
    arrivals.add(id, { first: from, last: from + length - 1, version: ++version })
    server.apply(change)
  }
  receive(first)
  const send = async (ops: readonly Operation[]) => {
    const sources = { loadConverters, pasts: { at: async () => ({ doc: past }) } } as never
    const existing = { head: { version, attributes: '{}' }, doc: server, arrivals } as ExistingDocument
    const view = await prepare(sources, existing, { type: 'doc', ops, since: { version: 1 } } as OpsRequest)
    return ops.flatMap((op) => entriesOf(caller, server, { type: 'doc', op, view }, moment))
  }
  return { device, server, past, author, receive, send }
}

/** What the author sends: the edited shape, with the ids of the records that were read. */
function sentBy(author: Canvas, path: (string | number)[]): JsonObject {
  const shape = author.find(path)!
  const text = JSON.stringify(withRecordIds(shape, shape.toJSON()))
  return JSON.parse(text, (key, value) => (key === '$id' && value.includes('@author') ? undefined : value))
}

function mergePatchBetween(before: JsonValue | undefined, after: JsonValue): JsonValue {
  if (!isObject(before) || !isObject(after)) return after
  const removed = Object.keys(before).map((key) => [key, null])
  const written = Object.entries(after).map(([key, value]) => [key, mergePatchBetween(before[key], value)])
  return Object.fromEntries([...removed, ...written])
}

/** Sets, and concurrent insertions at one place, are ordered by their actors, which differ here. */
function unordered(value: JsonValue): JsonValue {
  if (typeof value === 'string') return [...value].sort().join('')
  if (Array.isArray(value)) return value.map((item) => JSON.stringify(unordered(item))).sort()
  return isObject(value) ? Object.fromEntries(Object.entries(value).map(([k, v]) => [k, unordered(v)])) : value
}

/** The type of each field by its place. `toJSON` also shows a field whose type is not that of the schema. */
function typesIn(found: Found): string[] {
  if (!(found instanceof Struct)) return [...contentOf(found)].flatMap(typesIn)
  return fieldsOf(found).flatMap(([, field]) => [`${placeName(field)} ${typeOf(field)}`, ...typesIn(field)])
}

const named = { path: ['named'], of: 'ormap' }
const replace = (path: string, value: JsonValue) => ({ op: 'add', path, value })

/** Each returns the operations that turn one value of a shape into another. PUT has no `since`. */
const REQUESTS: Record<string, ((after: JsonObject, before: JsonObject) => Operation[]) | undefined> = {
  'set of a record in a list': (values) => [{ path: ['rows', 0], of: 'record', type: 'set', values }],
  'set of a record in a map': (values) => [{ path: ['named', 'a'], of: 'record', type: 'set', values }],
  'set of a key': (value) => [{ ...named, type: 'set', key: 'a', value }],
  'one set for each field': (values) =>
    Object.entries(values).map(([k, v]) => ({ path: ['named', 'a'], of: 'record', type: 'set', values: { [k]: v } })),
  'Merge Patch': (after, before) => [{ ...named, type: 'merge', value: { a: mergePatchBetween(before, after) } }],
  'JSON Patch of a record': (value) => [{ ...named, type: 'patch', patch: [replace('/a', value)] }],
  'JSON Patch of each field': (values) => [
    { ...named, type: 'patch', patch: Object.entries(values).map(([k, v]) => replace(`/a/${k}`, v)) },
  ],
  'patches of JSON in a record': ({ data, ...values }, before) => [
    { path: ['named', 'a', 'data'], of: 'ormap', type: 'merge', value: mergePatchBetween(before.data, data!) },
    { path: ['named', 'a'], of: 'record', type: 'set', values },
  ],
  'PUT beside an offline device': undefined,
}

test.each(Object.keys(REQUESTS))('%s merges like the same edit on a device', async (name) => {
  const path = name.endsWith('list') ? ['rows', 0] : ['named', 'a']
  const shapeIn = ({ rows, named }: Canvas['root']) => (path[0] === 'rows' ? rows.get(0) : named.get('a'))!
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const random = seededRandom(seed)
    const { device, server, author, receive, send } = start()
    const before = sentBy(author, path)
    let [theirs, own]: string[][] = [[], []]
    const concurrent = device.change((root) => {
      theirs = editRandomly(shapeIn(root), random, 100)
    })
    author.change((root) => {
      own = editRandomly(shapeIn(root), random, 200)
    })
    const after = sentBy(author, path)
    const ops = REQUESTS[name]?.(after, before)
    const value = {
      rows: { type: 'rga', value: author.root.rows.toJSON() },
      named: { type: 'ormap', value: { a: after } },
    }
    const whole = ops ? [] : [{ change: write(server, (at) => put(server, 'doc', value as JsonValue, at)) }]
    receive(concurrent)
    for (const { change } of ops ? await send(ops) : whole) device.apply(change)
    if (concurrent !== undefined) author.apply(concurrent)
    const tied = (doc: Canvas) =>
      Object.entries(doc.find(path)?.toJSON() as JsonObject).map(([field, value]) => [
        field,
        field === 'tags' || (own?.includes(field) && theirs?.includes(field)) ? unordered(value) : value,
      ])
    expect(tied(device), `seed ${seed}`).toEqual(tied(author))
    expect(device.toJSON(), `seed ${seed}`).toEqual(server.toJSON())
    const untyped = Doc.load(author.snapshot(), { actor: actor('reader') })
    expect(new Set(typesIn(server.find([]))), `seed ${seed}`).toEqual(new Set(typesIn(untyped.find([]))))
  }
})

test('a record that is removed and set again has the sent values, and what others have added', async () => {
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const { device, author, receive, send } = start()
    const values = { x: 0, label: 'abcdef', votes: 3, points: [-1], style: { width: 1 } }
    const concurrent = device.change(({ named }) => editRandomly(named.get('a')!, seededRandom(seed), 100))!
    const replacement = author.change(({ named }) => {
      named.remove('a')
      named.set('a', values)
    })!
    receive(concurrent)
    // Setting the key again purges its old value, so the device writes again what it had edited.
    const expected = Doc.load([device.snapshot()], { schema, actor: actor('device') })
    expected.apply(replacement)
    const set = { path: ['named', 'a'], of: 'record', type: 'set', values }
    const ops = [{ ...named, type: 'remove', key: 'a' }, set]
    for (const { change } of await send(ops)) device.apply(change)
    expect(unordered(device.toJSON()), `seed ${seed}`).toEqual(unordered(expected.toJSON()))
  }
})

test('a restore gives the value of its version, to a device as to GET', () => {
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const random = seededRandom(seed)
    const { device, server, past, receive } = start()
    receive(device.change(({ rows }) => editRandomly(rows.get(0)!, random, 100)))
    receive(device.change(({ named }) => editRandomly(named.get('a')!, random, 200)))
    device.apply(write(server, (context) => restoreDocument(server, past, context)))
    expect([server.toJSON(), device.toJSON()], `seed ${seed}`).toEqual([past.toJSON(), past.toJSON()])
  }
})

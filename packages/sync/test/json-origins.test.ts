/** A JSON value behaves the same whether PUT, a patch or the SDK wrote it. */
import { actorId, Doc, HybridClock, Json, type JsonValue, type OrMap, type Path, replicaId } from '@joinery/core'
import { seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { applyToDocument, putDocument, rootOf } from '../src/index.ts'

const context = { node: 'back-end', nowMicros: 1_800_000_000_000_000, driftMsMax: 60_000 }
let wallMs = context.nowMicros / 1000

function document(name: string): Doc {
  const clock = new HybridClock(() => {
    wallMs += 1
    return wallMs
  })
  return new Doc({ actor: { id: actorId(replicaId(name), new Uint8Array(12)), clock }, incarnation: 'first' })
}

const dataOf = (doc: Doc): Json => new Json(rootOf(doc, 'ormap') as OrMap)
const patch = (doc: Doc, step: JsonValue): unknown =>
  applyToDocument(doc, 'ormap', { type: 'patch', patch: [step] }, context)

const origins: Record<string, (doc: Doc, value: JsonValue) => unknown> = {
  PUT: (doc, value) => putDocument(doc, 'ormap', value, context),
  'a patch': (doc, value) => patch(doc, { op: 'add', path: '', value }),
  'the SDK': (doc, value) => dataOf(doc).set([], value),
}

type Node = Record<string | number, JsonValue>

/** The paths of all objects and arrays in a value. */
function pathsIn(value: JsonValue, path: Path = []): Path[] {
  if (typeof value !== 'object' || value === null) return []
  const members = Array.isArray(value) ? [...value.entries()] : Object.entries(value)
  return [path, ...members.flatMap(([step, member]) => pathsIn(member, [...path, step]))]
}

/** Makes one random edit in a plain value, and the same in a document: through the SDK or as a patch. */
function editBoth(below: (bound: number) => number, model: Node, doc: Doc): void {
  const paths = pathsIn(model)
  const above = paths[below(paths.length)] as Path
  const parent = above.reduce((at, step) => at[step] as Node, model)
  const step = Array.isArray(parent) ? below(parent.length + 1) : ('abc'[below(3)] as string)
  const value = [null, below(9), [below(3), below(3)], { a: [{ b: below(9) }] }][below(4)] as JsonValue
  const op = step in parent ? (['add', 'replace', 'remove'][below(3)] as string) : 'add'
  const path = [...above, step]
  const inserts = op === 'add' && Array.isArray(parent)
  if (below(2) === 0) patch(doc, { op, path: `/${path.join('/')}`, value })
  else if (op === 'remove') dataOf(doc).delete(path)
  else if (inserts) dataOf(doc).insert(above, step as number, value)
  else dataOf(doc).set(path, value)
  if (inserts) parent.splice(step as number, 0, value)
  else if (op !== 'remove') parent[step] = value
  else if (Array.isArray(parent)) parent.splice(step as number, 1)
  else delete parent[step]
}

describe.each(Object.entries(origins))('a value that %s wrote', (_, write) => {
  const written = (value: JsonValue): Doc => {
    const doc = document('server')
    doc.change(() => write(doc, value))
    return doc
  }

  function merged(origin: Doc, ...edits: ((data: Json) => unknown)[]): unknown {
    const changes = edits.map((edit, i) => {
      const doc = document(`device-${i}`)
      doc.apply(origin.snapshot())
      return doc.change(() => edit(dataOf(doc))) as Uint8Array
    })
    for (const change of changes) origin.apply(change)
    return dataOf(origin).toJSON()
  }

  test('takes random edits as a plain value does', () => {
    for (let seed = 0; seed < 40; seed += 1) {
      const { below } = seededRandom(seed)
      const model: Node = { a: { a: [1, 2], b: { c: null } }, b: [{ a: [[0, 0], 'x'] }, 5], c: [1, 2, 3] }
      const doc = written(model)
      for (let i = 0; i < 8; i += 1) {
        doc.change(() => editBoth(below, model, doc))
        expect(dataOf(doc).toJSON(), `seed ${seed}`).toEqual(model)
      }
    }
  })

  test('merges concurrent edits of different members', () => {
    const origin = written({ user: { name: 'a', tags: ['x'], home: { city: 'b', zip: 1 } } })
    const result = merged(
      origin,
      (data) => data.set(['user', 'home', 'city'], 'c'),
      (data) => data.update(['user'], (user) => ({ ...(user as object), name: 'd' })),
      (data) => data.set(['user', 'home', 'zip'], 2),
    )
    expect(result).toEqual({ user: { name: 'd', tags: ['x'], home: { city: 'c', zip: 2 } } })
  })

  test('keeps its length under concurrent assignments', () => {
    const result = merged(
      written({ at: [10, 20] }),
      (data) => data.set(['at', 0], 11),
      (data) => data.set(['at', 0], 12),
      (data) => data.set(['at'], [13, 23]),
    )
    expect(result).toEqual({ at: [expect.any(Number), expect.any(Number)] })
  })

  test('keeps a concurrent edit on its record, once its array was edited', () => {
    const origin = written({ tasks: [{ id: 1 }, { id: 2 }] })
    origin.change(() => dataOf(origin).push(['tasks'], { id: 3 }))
    const result = merged(
      origin,
      (data) => data.set(['tasks'], [{ id: 3 }, { id: 2 }]),
      (data) => data.set(['tasks', 1, 'done'], true),
    )
    expect(result).toEqual({ tasks: [{ id: 3 }, { id: 2, done: true }] })
  })
})

test('a patch creates missing parents unless it is strict', () => {
  const doc = document('server')
  const op = { type: 'patch', patch: [{ op: 'add', path: '/settings/theme/name', value: 'dark' }] }
  const apply = (operation: typeof op) => doc.change(() => applyToDocument(doc, 'ormap', operation, context))
  expect(() => apply({ ...op, strict: true } as typeof op)).toThrow('no value at "/settings"')
  expect(() => doc.change(() => patch(doc, { op: 'add', path: '/tags/-', value: 1 }))).toThrow('no value at "/tags"')
  apply(op)
  expect(dataOf(doc).toJSON()).toEqual({ settings: { theme: { name: 'dark' } } })
})

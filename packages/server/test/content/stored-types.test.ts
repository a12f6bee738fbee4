// Release test: many random schemas.
/** What a request writes is stored in the containers that a device with the schema would have made. */
import {
  Container,
  Json,
  type JsonValue,
  json,
  LwwRegister,
  list,
  lww,
  OrMap,
  orMap,
  Rga,
  type Spec,
  Struct,
  struct,
  Tree,
  text,
  tree,
} from '@joinery/core'
import { below, type Found, fieldsOf, type JsonObject } from '@joinery/core/internal'
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { contentOf } from '../../src/content/records/places.ts'
import { typeOf } from '../../src/content/records/types.ts'
import type { Operation } from '../../src/types.ts'
import { add, copy, merge, move, op, patch, Requests, replace, set } from './requests.ts'

const SEEDS = process.env.JOINERY_SOAK ? 1000 : 30

interface Field {
  readonly spec: Spec
  readonly types: JsonValue
  readonly value: () => JsonValue
}

const pick = <T>(random: SeededRandom, all: readonly T[]): T => all[random.below(all.length)] as T

function anyJson(random: SeededRandom, depth: number): JsonValue {
  const inner = () => anyJson(random, depth - 1)
  const scalar = () => pick(random, [1, 2, 'word', true])
  if (depth === 0) return scalar()
  return pick<() => JsonValue>(random, [
    scalar,
    () => [],
    () => [inner(), inner()],
    () => ({ p: inner(), q: inner() }),
  ])()
}

/** @param isTelling whether each value of a `json()` has a list beside a scalar, as no other type has. */
function fieldOf(random: SeededRandom, depth: number, isTelling: boolean): Field {
  const members = () => ({ [pick(random, ['u', 'v'])]: anyJson(random, 3) })
  const free = () => ({ ...members(), ...(isTelling && { isJson: true, l: [anyJson(random, 1)] }) })
  if (depth === 0) {
    return pick<Field>(random, [
      { spec: json(), types: 'json', value: free },
      { spec: json(), types: 'json', value: free },
      { spec: orMap(), types: 'ormap', value: () => ({ ...members(), n: 1, l: [1] }) },
      { spec: list(), types: 'rga', value: () => [members(), 1] },
      { spec: text(), types: 'text', value: () => pick(random, ['one', 'two']) },
    ])
  }
  const { spec, types, value } = fieldOf(random, depth - 1, isTelling)
  return pick<Field>(random, [
    { spec: list(spec), types: ['rga', types], value: () => [value(), value()] },
    { spec: orMap(spec), types: ['ormap', types], value: () => ({ [pick(random, ['j', 'k'])]: value() }) },
    { spec: struct({ f: spec }), types: { f: types }, value: () => ({ f: value() }) },
    {
      spec: tree(struct({ f: spec })),
      types: ['tree', { f: types }],
      value: () => [{ id: 'n', f: value(), children: [] }],
    },
  ])
}

function stored(found: Found): unknown {
  if (!(found instanceof Container)) return found
  if (found instanceof LwwRegister) return found.value
  if (found instanceof Struct)
    return { record: Object.fromEntries(fieldsOf(found).map(([name, field]) => [name, stored(field)])) }
  if (found instanceof OrMap)
    return { ormap: Object.fromEntries(found.keys().map((key) => [key, stored(below(found, key))])) }
  return {
    [typeOf(found)]:
      found instanceof Rga || found instanceof Tree ? Array.from(contentOf(found), stored) : found.toJSON(),
  }
}

function addTexts(found: Found): void {
  if (found instanceof Struct) for (const [, field] of fieldsOf(found)) addTexts(field)
  else if (found instanceof OrMap && found.has('isJson')) new Json(found).text(['deep', 'text']).insert(0, 'shared')
  else for (const inner of contentOf(found)) addTexts(inner)
}

function documentWith({ spec }: Field, value?: JsonValue) {
  const record = struct({ f: spec as Spec<LwwRegister> })
  return new Requests({ m: orMap(record), l: list(record), other: lww<number>() }, ({ m, l, other }) => {
    other.set(0)
    if (value === undefined) return
    m.set('a', { f: value })
    l.push({ f: value })
  })
}

type Route = (values: { readonly f: JsonValue }, types: JsonObject) => [Operation, (string | number)[]]

const DECLARING: Record<string, Route> = {
  create: (values, types) => [op(['l'], 'rga', 'create', { values, types, index: 0 }), ['l', 0]],
  'set of a new record': (values, types) => [op(['m', 'b'], 'record', 'set', { values, types }), ['m', 'b']],
}
const ROUTES: Record<string, Route> = {
  ...DECLARING,
  insert: (values) => [op(['l'], 'rga', 'insert', { values: [values], index: 0 }), ['l', 0]],
  'set of a record': (values) => [set(['m', 'a'], values), ['m', 'a']],
  'set of a key': (value) => [op(['m'], 'ormap', 'set', { key: 'b', value }), ['m', 'b']],
  add: (values) => [patch(['m'], add('/b', values)), ['m', 'b']],
  replace: ({ f }) => [patch(['m'], replace('/a/f', f)), ['m', 'a']],
  merge: (b) => [merge(['m'], { b }), ['m', 'b']],
}

describe.each([0, 1])('with since %i', (since) => {
  async function compare(route: Route, hasExample: boolean): Promise<void> {
    for (let seed = 0; seed < SEEDS; seed += 1) {
      const field = fieldOf(seededRandom(seed), seed % 4, hasExample)
      const [at, f] = [documentWith(field, hasExample ? field.value() : undefined), field.value()]
      at.edit(({ other }) => other.set(1))
      const [operation, path] = route({ f }, hasExample ? {} : { f: field.types })
      await at.send([operation], since)
      expect(stored(at.server.find(path)), `seed ${seed}: ${JSON.stringify(field.types)}`).toEqual(
        stored(documentWith(field, f).server.find(['m', 'a'])),
      )
    }
  }

  test.each(Object.entries(ROUTES))('%s follows the other records', (_, route) => compare(route, true))

  test.each(Object.entries(DECLARING))('%s follows "types"', (_, route) => compare(route, false))

  test.each([
    ['move', [move('/a', '/b')]],
    ['copy', [copy('/a', '/b')]],
    ['a chain of steps', [copy('/a', '/c'), add('/b', {}), move('/c/f', '/b/f')]],
  ])('%s, and a restore after it, keep the types of the source', async (_, steps) => {
    for (let seed = 0; seed < 2 * SEEDS; seed += 1) {
      const field = fieldOf(seededRandom(seed), seed % 4, seed % 3 > 0)
      const at = documentWith(field, field.value())
      at.edit(({ m, other }) => {
        other.set(1)
        addTexts(m)
      })
      const source = stored(at.server.find(['m', 'a']))
      await at.send([patch(['m'], ...steps)], since)
      expect(stored(at.server.find(['m', 'b'])), `seed ${seed}`).toEqual(source)
      at.restore(2)
      expect(stored(at.server.find(['m', 'a'])), `seed ${seed}`).toEqual(source)
    }
  })
})

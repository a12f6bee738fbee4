// Release test: many random histories.
/** After a write, a document with the schema reads what GET shows: for each type, in each kind of parent. */
import {
  type Container,
  dwFlag,
  ewFlag,
  gCounter,
  type JsonValue,
  list,
  lww,
  mvRegister,
  orMap,
  orSet,
  pnCounter,
  type Spec,
  struct,
  text,
  tree,
} from '@joinery/core'
import { childOf, isObject, tagOf } from '@joinery/core/internal'
import { seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { add, copy, merge, move, patch, Requests, replace, set } from './requests.ts'

const SEEDS = process.env.JOINERY_SOAK ? 50 : 1

const TYPES: Record<string, [Spec, (n: number) => JsonValue]> = {
  lww: [lww(), (n) => n],
  mvreg: [mvRegister(), (n) => [n]],
  pncounter: [pnCounter(), (n) => n],
  gcounter: [gCounter(), (n) => n],
  ewflag: [ewFlag(), (n) => n % 2 === 1],
  dwflag: [dwFlag(), (n) => n % 2 === 1],
  orset: [orSet(), (n) => [n]],
  text: [text(), (n) => `text ${n}`],
  rga: [list(), (n) => [0, n]],
  ormap: [orMap(), (n) => ({ n })],
}

/** The schema and the value around one of a type, and the path to it. */
const PARENTS: Record<string, [(spec: Spec) => Spec, (value: JsonValue) => JsonValue, (string | number)[]]> = {
  map: [(spec) => spec, (v) => v, []],
  'inner map': [(spec) => orMap(spec), (v) => ({ v }), ['v']],
  list: [(spec) => list(spec), (v) => [v], [0]],
  record: [(v) => struct({ v }), (v) => ({ v }), ['v']],
  'map of a record': [(spec) => struct({ m: orMap(spec) }), (v) => ({ m: { v } }), ['m', 'v']],
  'record of a list': [(v) => list(struct({ v })), (v) => [{ v }], [0, 'v']],
  node: [(v) => tree(struct({ v })), (v) => [{ id: 'n', v, children: [] }], ['n', 'v']],
}

describe.each(Object.entries(PARENTS))('in a %s', (parent, [around, wrap, steps]) => {
  test.each(Object.entries(TYPES))('%s keeps its type', async (_, [spec, make]) => {
    for (let seed = 0; seed < SEEDS; seed += 1) {
      const random = seededRandom(seed)
      for (const path of [['m'], ['r', 'm']]) {
        const m = orMap(around(spec))
        const at = new Requests({ m, r: struct({ m }) }, (root) =>
          (path.length === 1 ? root.m : root.r.m).set('a', wrap(make(1)) as never),
        )
        let number = 1
        const writes: ((key: string, value: JsonValue) => unknown)[] = [
          (key, value) => at.send([merge(path, { [key]: value })]),
          (key, value) => at.send([patch(path, add(`/${key}`, value))]),
          (key, value) =>
            at.send([patch(path, replace('/a', value), copy('/a', '/t')), patch(path, move('/t', `/${key}`))]),
          (key, value) => {
            const whole = { a: value, [key]: value }
            return path.length === 1
              ? at.put({ m: { type: 'ormap', value: whole } })
              : at.send([set(['r'], { m: whole })])
          },
        ]
        for (const [write, key] of random.shuffle(
          writes.flatMap((each, i) => [[each, 'a'] as const, [each, `new${i}`] as const]),
        )) {
          number += 1 + random.below(2)
          const value = make(number)
          const isPatchedIn = key === 'new0' || key === 'new1'
          // Such a value is a plain one: see the next test.
          if (isPatchedIn && path.length === 1 && parent.endsWith('map') && typeof value !== 'object') continue
          await write(key, wrap(value))
          const found = [...path, key, ...steps].reduce<Container | undefined>(
            (parent, step) => parent && childOf(parent, step),
            at.server.find([]),
          )
          const read = found && [tagOf(found), found.toJSON()]
          expect(read, `seed ${seed}, write ${writes.indexOf(write)} of ${path},${key}`).toEqual([spec.tag, value])
          expect(at.device.find(path)?.toJSON()).toEqual(at.server.find(path)?.toJSON())
        }
      }
    }
  })
})

test('a number that a patch adds beside a counter is a counter', async () => {
  const at = new Requests({ m: orMap(), n: orMap() }, ({ m, n }) => {
    for (const map of [m, n]) map.open('views', pnCounter()).increment()
  })
  await at.send([merge(['m'], { limit: 5 }), patch(['n'], add('/limit', 6))])
  at.edit(({ m, n }) => {
    for (const map of [m, n]) map.open('limit', pnCounter()).increment()
  })
  expect(at.device.toJSON()).toMatchObject({ m: { limit: 6 }, n: { limit: 7 } })
})

test('a patch lowers a counter in a list that only grows', async () => {
  const at = new Requests({ m: orMap(list(gCounter())) }, ({ m }) => m.set('a', [5]))
  await at.send([patch(['m'], replace('/a/0', 2))])
  expect(at.device.root.m.open('a').get(0)?.value).toBe(2)
})

test('plain values do not get the type of those in a neighbouring map', async () => {
  const at = new Requests({ m: orMap(orMap()) }, ({ m }) => {
    m.open('stats').open('views', pnCounter()).increment()
    m.open('size').setLww('width', 1)
  })
  await at.send([merge(['m'], { size: { width: 2 } }), patch(['m'], add('/size/height', 3))])
  expect(['width', 'height'].map((key) => at.device.root.m.open('size').getLww(key))).toEqual([2, 3])
})

test('a patch changes a counter by as much as its author has, and writes over one that is newer', async () => {
  const at = new Requests({ m: orMap(pnCounter()) }, ({ m }) => m.set('a', 10))
  at.edit(({ m }) => m.set('a', 15).set('b', 5))
  await at.send([patch(['m'], replace('/a', 11), add('/b', 6))], 1)
  expect(['a', 'b'].map((key) => at.device.root.m.open(key).value)).toEqual([16, 6])
})

test.each(Object.entries(PARENTS).filter(([, [, wrap]]) => !isObject(wrap(1))))(
  'a merge cannot write other JSON over a %s of counters',
  async (_, [around, wrap]) => {
    for (const a of [wrap('many'), 'many']) {
      const at = new Requests({ m: orMap(around(pnCounter())) }, ({ m }) => m.set('a', wrap(1) as never))
      const before = at.server.toJSON()
      await expect(at.send([merge(['m'], { a })])).rejects.toMatchObject({ code: 'VALUE_INVALID' })
      expect(at.server.toJSON()).toEqual(before)
    }
  },
)

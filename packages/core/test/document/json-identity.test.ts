// Integration test: many random inputs.
/** The elements of JSON arrays keep their identity: concurrent edits stay with them, and assignments add none. */
import { describe, expect, test } from 'vitest'
import { leastBytes } from '../../src/document/json/check-value.ts'
import { Doc, defineSchema, type Json, type JsonValue, json } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'
import { type Random, seeded } from '../fuzz/random.ts'

const schema = defineSchema({ data: json() })
const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: INCARNATION })
type Replica = ReturnType<typeof open>
type Edit = (data: Json) => unknown

const edit = (doc: Replica, change: Edit) => doc.change(({ data }) => void change(data))
const itemsOf = (doc: Replica) => doc.root.data.get(['items']) as JsonValue[]
const setTo =
  (items: JsonValue): Edit =>
  (data) =>
    data.set(['items'], items)

function replicas(items: JsonValue): [Replica, Replica] {
  const [a, b] = [open('a'), open('b')]
  b.apply(edit(a, setTo(items)) as Uint8Array)
  return [a, b]
}

function sync(a: Replica, b: Replica): void {
  const [toB, toA] = [a.changesSince(b.version()), b.changesSince(a.version())]
  if (toB !== undefined) b.apply(toB)
  if (toA !== undefined) a.apply(toA)
  expect(a.toJSON()).toEqual(b.toJSON())
}

/** The array after two concurrent edits, for either replica making either edit. */
function merged(items: JsonValue, one: Edit, other: Edit): JsonValue[][] {
  return [
    [one, other],
    [other, one],
  ].map((edits) => {
    const [a, b] = replicas(items)
    edit(a, edits[0] as Edit)
    edit(b, edits[1] as Edit)
    sync(a, b)
    return itemsOf(a)
  })
}

type Task = { readonly title: string; readonly [key: string]: JsonValue }

/** Shifts, sorts, filters, extends and renumbers an array, as applications do before they write it back. */
function rearranged(random: Random, tasks: readonly Task[], make: (n: number) => Task): Task[] {
  let next = [...tasks]
  if (random.chance(0.4)) next = next.slice(1)
  if (random.chance(0.4)) next = next.filter(() => random.chance(0.7))
  if (random.chance(0.4)) next.sort((a, b) => (a.size as number) - (b.size as number))
  if (random.chance(0.2)) next.reverse()
  for (let n = random.int(3); n > 0; n -= 1) next.splice(random.int(next.length + 1), 0, make(100 + n))
  return random.chance(0.3) ? next.map((task, rank) => ({ ...task, rank })) : next
}

test.each([true, false])('a rearranged array keeps a concurrent edit on its record (with ids: %s)', (hasIds) => {
  for (let seed = 0; seed < 40; seed += 1) {
    const random = seeded(seed)
    const make = (n: number): Task => ({
      ...(hasIds && { id: n }),
      title: `task ${n}`,
      size: n + random.int(9) * 1000,
      done: false,
    })
    const tasks = Array.from({ length: 1 + random.int(8) }, (_, n) => make(n))
    const next = rearranged(random, tasks, make)
    const index = random.int(tasks.length)
    const expected = next.map((task) => (task.title === tasks[index]?.title ? { ...task, done: true } : task))
    for (const items of merged(tasks, setTo(next), (data) => data.set(['items', index, 'done'], true))) {
      expect(items, `seed ${seed}`).toEqual(expected)
    }
  }
})

function anyValue(random: Random, depth: number): JsonValue {
  const kind = random.int(depth === 0 ? 2 : 5)
  if (kind === 0) return random.pick([0, 1, 2, 0.5, null, true])
  if (kind === 1) return random.pick(['', 'a', 'b'])
  const members = Array.from({ length: random.int(6) }, () => anyValue(random, depth - 1))
  return kind === 2 ? Object.fromEntries(members.map((member) => [random.pick(['id', 'x', 'y']), member])) : members
}

const anyArray = (random: Random): JsonValue[] => Array.from({ length: random.int(7) }, () => anyValue(random, 2))

test('any array can be written over any other, and undo and redo restore each', () => {
  for (let seed = 0; seed < 40; seed += 1) {
    const random = seeded(seed)
    const values = [
      [0, ...anyArray(random)],
      [1, ...anyArray(random)],
      [2, ...anyArray(random)],
    ]
    const [doc, other] = replicas(values[0] as JsonValue)
    const undo = doc.undoManager({ groupMs: 0 })
    const seen = [itemsOf(doc)]
    for (const step of [setTo(values[1] as JsonValue), setTo(values[2] as JsonValue)]) {
      edit(doc, step)
      seen.push(itemsOf(doc))
    }
    for (const step of ['undo', 'undo', 'redo', 'redo'] as const) {
      undo[step]()
      seen.push(itemsOf(doc))
    }
    expect(seen, `seed ${seed}`).toEqual([0, 1, 2, 1, 0, 1, 2].map((i) => values[i]))
    sync(doc, other)
  }
})

test('replicas that assign, move and rewrite at random agree, also after loading', () => {
  for (let seed = 0; seed < 40; seed += 1) {
    const random = seeded(seed)
    const docs = replicas([1, 2, 3, 4])
    const onlyAssigns = seed % 2 === 0
    for (let i = 0; i < 25; i += 1) {
      const doc = random.pick(docs)
      const index = () => random.int(itemsOf(doc).length)
      if (random.chance(0.2)) sync(...docs)
      else if (!onlyAssigns && random.chance(0.3)) edit(doc, setTo([0, ...anyArray(random)]))
      else if (itemsOf(doc).length > 0 && random.chance(0.3))
        edit(doc, (data) => data.move(['items'], index(), index()))
      else edit(doc, (data) => data.set(['items', index()], anyValue(random, 1)))
    }
    sync(...docs)
    if (onlyAssigns) expect(itemsOf(docs[0]), `seed ${seed}`).toHaveLength(4)
    expect(Doc.load(docs[0].snapshot(), { schema, actor: testActor('c') }).toJSON()).toEqual(docs[1].toJSON())
  }
})

describe('at the same time', () => {
  const at =
    (path: (string | number)[], value: JsonValue): Edit =>
    (data) =>
      data.set(['items', ...path], value)
  test.each<[string, JsonValue, Edit, Edit, JsonValue[]]>([
    [
      'both drag a point',
      [10, 20],
      setTo([11, 21]),
      setTo([12, 22]),
      [
        [11, 21],
        [12, 22],
      ],
    ],
    [
      'the new x is the old y',
      [10, 20],
      setTo([20, 30]),
      setTo([11, 21]),
      [
        [20, 30],
        [11, 21],
      ],
    ],
    ['each assigns a coordinate', [10, 20], at([0], 11), setTo([10, 22]), [[11, 22]]],
    ['each fills a cell', ['', '', ''], setTo(['x', '', '']), setTo(['', '', 'o']), [['x', '', 'o']]],
    ['both assign another kind', ['a'], at([0], { b: 1 }), at([0], [2]), [[{ b: 1 }], [[2]]]],
    [
      'both shift and add',
      ['a', 'b'],
      setTo(['b', 'c']),
      setTo(['b', 'd']),
      [
        ['b', 'c', 'd'],
        ['b', 'd', 'c'],
      ],
    ],
    ['one shifts numbers', [1, 2, 3], setTo([2, 3, 4]), at([1], 20), [[20, 3, 4]]],
    [
      'one renames a record',
      [{ t: 'a', n: 1 }],
      setTo([{ t: 'b', n: 1 }]),
      at([0, 'x'], 1),
      [[{ t: 'b', n: 1, x: 1 }]],
    ],
    ['one writes an unrelated record', [{ t: 'a' }], setTo([{ t: 'b' }]), at([0, 'x'], 1), [[{ t: 'b' }]]],
    ['one assigns another id', [{ id: 1, n: 1 }], at([0], { id: 2, n: 1 }), at([0, 'x'], 1), [[{ id: 2, n: 1 }]]],
  ])('%s', (_, items, one, other, expected) => {
    for (const result of merged(items, one, other)) expect(expected).toContainEqual(result)
  })
})

test('undo of an assignment leaves what others have assigned or edited since', () => {
  const [a, b] = replicas([1, 2])
  const undo = a.undoManager({ groupMs: 0 })
  edit(a, (data) => data.set(['items', 0], 10))
  edit(a, (data) => data.set(['items', 1], { x: 1 }))
  sync(a, b)
  edit(b, setTo([11, { x: 1, y: 2 }]))
  sync(a, b)
  undo.undo()
  undo.undo()
  expect(itemsOf(a)).toEqual([11, { x: 1, y: 2 }])
})

test('a long drag merges with a concurrent assignment, and loads', () => {
  const [a, b] = replicas([0])
  edit(a, setTo([-1]))
  edit(b, (data) => {
    for (let x = 1; x <= 12_000; x += 1) data.set(['items', 0], x)
  })
  sync(a, b)
  expect(itemsOf(Doc.load(a.snapshot(), { schema, actor: testActor('c') }))).toContain(12_000)
})

describe('a refusal', () => {
  const deep = (levels: number): JsonValue => (levels === 0 ? 1 : { a: deep(levels - 1) })
  const circular: { self?: unknown } = {}
  circular.self = circular
  test.each<[string, Edit, string]>([
    ['of a date', setTo([{}, { when: new Date() as never }]), 'Date is not JSON, at items[1].when'],
    ['of NaN', (data) => data.push(['items'], 1, [Number.NaN]), 'NaN is not JSON, at items[2][0]'],
    ['of a long string', setTo({ picture: 'x'.repeat(1_100_000) }), 'valueBytesMax exceeded, at data.items.picture'],
    ['of a long element', setTo([1, 'x'.repeat(1_100_000)]), 'valueBytesMax exceeded, at data.items[1]'],
    ['of a long key', setTo({ ['k'.repeat(2000)]: 1 }), 'keyBytesMax exceeded, at data.items.kkk'],
    ['of deep nesting', setTo(deep(40)), 'containerDepthMax exceeded, at data.items.a.a'],
    ['of a circular value', setTo(circular as JsonValue), 'at items.self.self'],
    ['of an index', (data) => data.set(['items', 5], 1), 'items[5] is outside an array of length 1'],
    ['of a step into a number', (data) => data.set(['items', 0, 'x'], 1), 'expected an object or array at items[0]'],
    ['of a key as path', (data) => data.set('theme' as never, 1), 'expected a path such as'],
  ])('%s names the path', (_, change, message) => {
    expect(() => edit(replicas([1])[0], change)).toThrow(message)
  })

  test('for size comes before anything is written', () => {
    const ring = Array.from({ length: 1000 }, (_, i) => [13.1 + i / 1e6, 52.5])
    const written = edit(open('a'), (data) => {
      expect(() => data.push(['rings'], ...Array(450).fill(ring))).toThrow('the value at rings takes at least')
      expect(() => data.set(['rings'], Array(450).fill(ring))).toThrow('the value at rings takes at least')
    })
    expect(written).toBeUndefined()
  })

  test('for length does not concern a text', () => {
    const [doc, long] = [open('a'), 'x'.repeat(1_100_000)]
    edit(doc, (data) => data.text(['notes']))
    edit(doc, (data) => data.set([], { notes: long }))
    expect(doc.root.data.get(['notes'])).toHaveLength(long.length)
  })

  test('for size never concerns a value that fits', () => {
    for (let seed = 0; seed < 15; seed += 1) {
      const value = Array(150).fill(anyValue(seeded(seed), 3))
      expect(leastBytes(value, []), `seed ${seed}`).toBeLessThan(edit(open('a'), setTo(value))?.length as number)
    }
  })
})

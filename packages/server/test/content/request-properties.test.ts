// Release test: its random histories are slow.
/** What an operation does depends neither on unrelated operations of its request, nor on unrelated edits of others. */
import { type JsonValue, json, list, lww, orMap, orSet, pnCounter, richText, struct, text, tree } from '@joinery/core'
import { fromMarkdown } from '@joinery/prosemirror/markdown'
import { OperationError } from '@joinery/sync'
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import type { Operation } from '../../src/types.ts'
import { add, copy, merge, move, note, op, patch, Requests, replace, set } from './requests.ts'

const SEEDS = process.env.JOINERY_SOAK ? 250 : 30

const card = struct({ x: lww<number>(), title: text(), votes: pnCounter(), tags: orSet<string>(), notes: richText() })
const fields = {
  rows: list(card),
  named: orMap(card),
  nodes: tree(card),
  counts: orMap(pnCounter()),
  data: json(),
  other: lww<number>(),
}
type Root = Requests<typeof fields>['device']['root']

const start = () =>
  new Requests(fields, (root) => {
    for (const id of ['a', 'b', 'z']) {
      const values = { x: 1, title: `card ${id}`, votes: 3, tags: ['t'], notes: fromMarkdown('Buy **milk** today') }
      root.rows.create(values)
      root.named.set(id, values)
      root.nodes.create(values, { id })
      root.counts.set(id, 10)
    }
    root.data.set([], { a: [{ id: 1, x: 1 }, { id: 2 }], b: [], o: { x: 1 }, z: { x: 1 } })
  })

const inCard = (...path: (string | number)[]): Operation[] => [
  set(path, { x: 5, title: 'new card', votes: 7 }),
  set(path, { notes: { markdown: 'Buy milk' } }),
  note([...path, 'notes'], 'Buy bread today'),
  op([...path, 'title'], 'text', 'insert', { index: 3, text: '!' }),
  op([...path, 'title'], 'text', 'delete', { index: 1 }),
  op([...path, 'votes'], 'pncounter', 'increment'),
  op([...path, 'tags'], 'orset', 'remove', { elem: 't' }),
]
const twice = (...ops: Operation[]): Operation[] => [...ops, ...ops]
const values = { title: 'abc' }

/** By field. None of them concerns `z`. */
const OPERATIONS: Record<string, Operation[]> = {
  rows: [
    ...inCard('rows', 0),
    ...twice(op(['rows'], 'rga', 'create', { index: 0, values }), op(['rows'], 'rga', 'delete', { index: 0 })),
  ],
  named: [
    ...inCard('named', 'a'),
    ...twice(op(['named'], 'ormap', 'remove', { key: 'a' })),
    merge(['named'], { a: values, b: null }),
    ...[move('/b', '/a'), move('/a', '/c'), copy('/a', '/b'), replace('/a/votes', 9)].map((step) =>
      patch(['named'], step),
    ),
  ],
  nodes: [
    ...inCard('nodes', 'a'),
    ...inCard('nodes', 'c'),
    ...twice(
      op(['nodes'], 'tree', 'create', { id: 'c', parent: 'b', values }),
      op(['nodes'], 'tree', 'move', { id: 'a', parent: 'b' }),
      op(['nodes'], 'tree', 'delete', { id: 'b' }),
      op(['nodes'], 'tree', 'restore', { id: 'b' }),
    ),
  ],
  counts: [
    merge(['counts'], { a: 11, c: 2 }),
    patch(['counts'], move('/a', '/c')),
    op(['counts'], 'ormap', 'remove', { key: 'a' }),
    op(['counts', 'a'], 'pncounter', 'increment'),
  ],
  data: [
    ...[
      move('/a/0', '/b/0'),
      move('/a/0', '/a/1'),
      move('/o', '/p'),
      add('/a/0', { id: 3 }),
      add('/a/0/x', 1),
      replace('/a', [{ id: 2 }, { id: 4 }]),
      { op: 'remove', path: '/a/1' },
    ].map((step) => patch(['data'], step)),
    merge(['data'], { o: { x: 1, y: 2 } }),
    merge(['data'], { a: null }),
    merge(['data'], { a: [{ id: 5 }] }),
    op(['data'], 'ormap', 'remove', { key: 'a' }),
    op(['data', 'a'], 'rga', 'insert', { index: 1, values: [{ id: 6 }] }),
  ],
}

const CONCURRENT: ((root: Root) => unknown)[] = [
  ({ rows }) => rows.get(0)?.notes.insert(0, 'Do '),
  ({ rows }) => rows.delete(0),
  ({ named }) => named.get('a')?.title.append('?'),
  ({ named }) => named.remove('a'),
  ({ nodes }) => nodes.delete('a'),
  ({ nodes }) => nodes.create(values, { id: 'c' }),
  ({ counts }) => counts.open('a').increment(5),
  ({ data }) => data.set(['a', 0, 'x'], 99),
  ({ data }) => data.set(['o', 'x'], 99),
  ({ data }) => data.delete(['a', 0]),
]

function requestFor(field: string, random: SeededRandom): Operation[] {
  const all = OPERATIONS[field]!
  return Array.from({ length: 1 + random.below(4) }, () => all[random.below(all.length)]!)
}

/** Writes `z` as it is: with further operations, and within the patches. */
function withUnrelated(ops: readonly Operation[]): Operation[] {
  const extended = ops.map((each): Operation => {
    if (`${each.path}` !== 'data' || each.type !== 'patch') return each
    return { ...each, patch: [...(each.patch as JsonValue[]), replace('/z', { x: 1 })] }
  })
  return [set(['named', 'z'], { x: 1 }), ...extended, set(['nodes', 'z'], { x: 1 })]
}

async function outcome(edits: typeof CONCURRENT, ops: readonly Operation[], since: number): Promise<unknown> {
  const at = start()
  at.edit(({ other }) => other.set(1))
  for (const edit of edits) at.edit(edit)
  try {
    await at.send(ops, since)
    return at.device.toJSON()
  } catch (error) {
    if (!(error instanceof OperationError)) throw error
    return 'refused'
  }
}

test.each(Object.keys(OPERATIONS))('an unrelated operation does not change a result in %s', async (field) => {
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const random = seededRandom(seed)
    const [ops, edits] = [requestFor(field, random), CONCURRENT.filter(() => random.below(2) === 0)]
    const alone = await outcome(edits, ops, 1)
    expect(await outcome(edits, withUnrelated(ops), 1), `seed ${seed}: ${JSON.stringify(ops)}`).toEqual(alone)
  }
})

test.each(Object.keys(OPERATIONS))('an unrelated edit after since does not change a result in %s', async (field) => {
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const ops = requestFor(field, seededRandom(seed))
    const current = await outcome([], ops, 0)
    // Releases accepted some of these with `since`.
    if (current === 'refused') continue
    expect(await outcome([], ops, 1), `seed ${seed}: ${JSON.stringify(ops)}`).toEqual(current)
  }
})

test('positions count what the request has created, and what it has removed', async () => {
  const insert = (...path: string[]) => op([...path, 'title'], 'text', 'insert', { index: 3, text: '!' })
  const created = [op(['nodes'], 'tree', 'create', { id: 'c', values }), insert('nodes', 'c')]
  expect(await outcome([], created, 1)).toEqual(await outcome([], created, 0))
  const removed = [op(['named'], 'ormap', 'remove', { key: 'a' }), insert('named', 'a')]
  expect(await outcome([], removed, 1)).toMatchObject({ named: { a: { title: '!' } } })
})

test('a write builds on what the request has done to its key', async () => {
  const write = (type: string, members: Operation) => op(['data'], 'ormap', type, members)
  const [one, two] = [write('merge', { value: { o: { x: 1 } } }), write('merge', { value: { o: { x: 2 } } })]
  const removal = write('remove', { key: 'o' })
  for (const ops of [
    [two, one],
    [removal, one],
    [removal, write('set', { key: 'o', value: 3 })],
  ]) {
    expect(await outcome([], ops, 1)).toEqual(await outcome([], ops, 0))
  }
})

test('a deletion that was undone does not change a result', async () => {
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const ops = requestFor('rows', seededRandom(seed))
    const expected = await outcome([], ops, 0)
    if (expected === 'refused') continue
    const at = start()
    at.edit(({ other }) => other.set(1))
    at.editAndUndo(({ rows }) => rows.delete(0, 2))
    await at.send(ops, 1)
    expect(at.device.toJSON(), `seed ${seed}: ${JSON.stringify(ops)}`).toEqual(expected)
  }
})

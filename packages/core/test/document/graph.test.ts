/** Graphs: what two people end with who change one at the same time, and random histories against a naive model. */
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Doc, defineSchema, defineSeed, type GraphOptions, graph, lww, struct } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

const schemaWith = (options?: GraphOptions) =>
  defineSchema({
    tasks: graph({ node: struct({ title: lww<string>() }), edge: struct({ kind: lww<string>() }) }, options),
  })
const open = (name: string, options?: GraphOptions) =>
  new Doc({ schema: schemaWith(options), actor: testActor(name), incarnation: INCARNATION })
type Tasks = ReturnType<typeof open>['root']['tasks']
type Edit = (tasks: Tasks) => void

/** The ends of edges, sorted. */
const edgesOf = (tasks: Tasks): string[] =>
  tasks
    .edges()
    .map(({ from, to }) => `${from}>${to}`)
    .sort()

/** What two people end with who begin with the same nodes and edges, whichever of them wins ties. */
function together(
  { options, begin = () => {} }: { readonly options?: GraphOptions; readonly begin?: Edit },
  one: Edit,
  other: Edit,
): { readonly nodes: readonly string[]; readonly edges: readonly string[]; readonly tasks: Tasks } {
  const [first, second] = [
    [one, other],
    [other, one],
  ].map((edits) => {
    const start = open('a', options)
    start.change(({ tasks }) => {
      for (const id of ['a', 'b', 'c']) tasks.create({ title: id }, { id })
      begin(tasks)
    })
    const docs = edits.map((edit, i) => {
      const doc = open(`b${i}`, options)
      doc.apply(start.snapshot())
      doc.change(({ tasks }) => {
        edit(tasks)
      })
      return doc
    })
    for (const doc of docs) for (const each of docs) doc.apply(each.snapshot())
    const [left, right] = docs as [(typeof docs)[0], (typeof docs)[0]]
    expect(left.toJSON()).toEqual(right.toJSON())
    const { tasks } = left.root
    return { nodes: Object.keys(tasks.toJSON().nodes), edges: edgesOf(tasks), tasks }
  })
  expect(first?.nodes).toEqual(second?.nodes)
  expect(first?.edges).toEqual(second?.edges)
  return first as NonNullable<typeof first>
}

test('nodes and edges are there with their content, by id and by neighbour', () => {
  const doc = open('a')
  doc.change(({ tasks }) => {
    for (const id of ['plan', 'build', 'test']) tasks.create({ title: `${id}!` }, { id })
    tasks.connect('plan', 'build', { kind: 'before' })
    tasks.connect('build', 'test')
  })
  const { tasks } = doc.root
  const [edge] = tasks.edgesTo('build')
  expect(edge).toMatchObject({ from: 'plan', to: 'build' })
  expect(edge?.value.kind.value).toBe('before')
  expect(tasks.edge(edge?.id ?? '')?.value.toJSON()).toEqual({ kind: 'before' })
  expect(tasks.edgesFrom('build').map(({ to }) => to)).toEqual(['test'])
  expect(tasks.byId('plan')?.title.value).toBe('plan!')
  expect([tasks.size, [...tasks].length, tasks.edges().length]).toEqual([3, 3, 2])
  expect(tasks.toJSON()).toMatchObject({ nodes: { plan: { title: 'plan!' } } })

  doc.change(({ tasks: changed }) => {
    expect(changed.delete('build')).toBe(true)
    expect(changed.delete('build')).toBe(false)
  })
  expect(tasks.edges()).toEqual([])
  expect(tasks.byId('build')).toBeUndefined()
})

test('what cannot be drawn is refused, and says why', () => {
  const doc = open('a', { simple: true, acyclic: true })
  const refusal = (edit: Edit): unknown => {
    let found: unknown
    doc.change(({ tasks }) => {
      try {
        edit(tasks)
      } catch (error) {
        found = (error as Error).message
      }
    })
    return found
  }
  doc.change(({ tasks }) => {
    for (const id of ['a', 'b', 'c']) tasks.create(undefined, { id })
    tasks.connect('a', 'b')
    tasks.connect('b', 'c')
  })
  expect(refusal((tasks) => tasks.create(undefined, { id: 'a' }))).toMatch('node "a" already exists')
  expect(refusal((tasks) => tasks.create(undefined, { id: 'a/b' }))).toMatch('without "/"')
  expect(refusal((tasks) => tasks.create({ title: 1 } as never, { id: 'd' }))).toBeUndefined()
  expect(refusal((tasks) => tasks.create({ name: 'x' } as never, { id: 'e' }))).toMatch('the schema has no "name"')
  expect(doc.root.tasks.has('e')).toBe(false)
  expect(refusal((tasks) => tasks.connect('a', 'nobody'))).toMatch('unknown node "nobody"')
  expect(refusal((tasks) => tasks.connect('a', 'b'))).toMatch('already exists')
  expect(refusal((tasks) => tasks.connect('c', 'a'))).toMatch('"c" to "a" would form a cycle')
  expect(refusal((tasks) => tasks.connect('a', 'a'))).toMatch('"a" to "a" would form a cycle')
  expect(() => doc.root.tasks.create()).toThrow('outside of doc.change')
})

describe('at the same time', () => {
  test('an edge keeps the node that somebody deletes', () => {
    const { nodes, edges, tasks } = together(
      {},
      (t) => t.connect('a', 'b'),
      (t) => t.delete('b'),
    )
    expect([nodes, edges]).toEqual([['a', 'b', 'c'], ['a>b']])
    expect(tasks.byId('b')?.title.value).toBe('b')
  })

  test('with "follow" the edge goes, until there is such a node again', () => {
    const { nodes, edges } = together(
      { options: { edges: 'follow' } },
      (t) => t.connect('a', 'b'),
      (t) => t.delete('b'),
    )
    expect([nodes, edges]).toEqual([['a', 'c'], []])
  })

  test('a node that is deleted and made again has no old edges', () => {
    const { edges } = together(
      { begin: (t) => t.connect('a', 'b') },
      (t) => {
        t.delete('b')
        t.create(undefined, { id: 'b' })
      },
      (t) => t.byId('b')?.title.set('edited'),
    )
    expect(edges).toEqual([])
  })

  test('two edges between the same nodes are two, or one where edges are simple', () => {
    const draw = (t: Tasks): unknown => t.connect('a', 'b')
    expect(together({}, draw, draw).edges).toEqual(['a>b', 'a>b'])
    expect(together({ options: { simple: true } }, draw, draw).edges).toEqual(['a>b'])
  })

  test('of edges that would close a circle the older one gives way, and is listed', () => {
    const docs = ['a', 'b'].map((name) => open(name, { acyclic: true }))
    const [one, other] = docs as [(typeof docs)[0], (typeof docs)[0]]
    one.change(({ tasks }) => {
      for (const id of ['a', 'b']) tasks.create(undefined, { id })
    })
    other.apply(one.snapshot())
    one.change(({ tasks }) => void tasks.connect('a', 'b'), { timeMicros: 2_000_000_000_000_000 })
    other.change(({ tasks }) => void tasks.connect('b', 'a'), { timeMicros: 2_000_000_000_000_001 })
    for (const doc of docs) for (const each of docs) doc.apply(each.snapshot())
    for (const { root } of docs) {
      expect(edgesOf(root.tasks)).toEqual(['b>a'])
      expect(root.tasks.hidden()).toMatchObject([{ from: 'a', to: 'b' }])
      expect(root.tasks.edge(root.tasks.hidden()[0]?.id ?? '')).toBeUndefined()
    }
  })

  test('a label that somebody edits keeps the deleted node', () => {
    const { tasks } = together(
      {},
      (t) => t.byId('b')?.title.set('new'),
      (t) => t.delete('b'),
    )
    expect(tasks.byId('b')?.title.value).toBe('new')
  })
})

test('a hidden edge shows again when the circle is opened', () => {
  const [a, b] = [open('a', { acyclic: true }), open('b', { acyclic: true })]
  a.change(({ tasks }) => {
    for (const id of ['x', 'y']) tasks.create(undefined, { id })
  })
  b.apply(a.snapshot())
  a.change(({ tasks }) => void tasks.connect('x', 'y'))
  b.change(({ tasks }) => void tasks.connect('y', 'x'))
  a.apply(b.snapshot())
  const [shown] = a.root.tasks.edges()
  a.change(({ tasks }) => void tasks.disconnect(shown?.id ?? ''))
  expect(a.root.tasks.hidden()).toEqual([])
  expect(edgesOf(a.root.tasks)).toHaveLength(1)
})

test('undo brings a deleted node back with the edges that it had', () => {
  const doc = open('a')
  doc.change(({ tasks }) => {
    for (const id of ['a', 'b', 'c']) tasks.create({ title: id }, { id })
    tasks.connect('a', 'b', { kind: 'k' })
    tasks.connect('b', 'c')
  })
  const before = doc.toJSON()
  const undo = doc.undoManager()
  doc.change(({ tasks }) => void tasks.delete('b'))
  expect(doc.root.tasks.edges()).toEqual([])
  undo.undo()
  expect(doc.toJSON()).toEqual(before)
  expect(edgesOf(doc.root.tasks)).toEqual(['a>b', 'b>c'])
  undo.redo()
  expect(doc.root.tasks.edges()).toEqual([])
})

test('a failed change leaves no edges in the index', () => {
  const doc = open('a', { acyclic: true })
  doc.change(({ tasks }) => {
    for (const id of ['a', 'b']) tasks.create(undefined, { id })
  })
  expect(() =>
    doc.change(({ tasks }) => {
      tasks.connect('a', 'b')
      expect(tasks.edges()).toHaveLength(1)
      throw new Error('no')
    }),
  ).toThrow('no')
  expect(doc.root.tasks.edges()).toEqual([])
  doc.change(({ tasks }) => void tasks.connect('b', 'a'))
  expect(edgesOf(doc.root.tasks)).toEqual(['b>a'])
})

test('a seed draws a graph that is there once', () => {
  const schema = schemaWith()
  const seed = defineSeed(schema, ({ tasks }) => {
    for (const id of ['a', 'b']) tasks.create({ title: id }, { id })
    tasks.connect('a', 'b')
    tasks.connect('a', 'b')
  })
  const docs = ['a', 'b'].map((name) => {
    const doc = open(name)
    doc.apply(seed.change(INCARNATION))
    return doc
  })
  docs[0]?.apply(docs[1]?.snapshot() as Uint8Array)
  expect(docs[0]?.root.tasks.edges()).toHaveLength(2)
})

const names = ['a', 'b', 'c', 'd', 'e']
const step = fc.record({
  who: fc.nat({ max: 2 }),
  does: fc.constantFrom('create', 'delete', 'connect', 'connect', 'connect', 'disconnect', 'edit', 'meet'),
  one: fc.constantFrom(...names),
  other: fc.constantFrom(...names),
})

/** Which edges show, found the slow way: from the youngest on, each that closes no circle. */
function shownSlowly(doc: ReturnType<typeof open>): string[] {
  const { nodes, edges } = doc.root.tasks.toJSON()
  const hidden = doc.root.tasks.hidden().map(({ id }) => id)
  const all = [...Object.keys(edges), ...hidden]
  for (const id of all) for (const end of id.split('/').slice(0, 2)) expect(nodes).toHaveProperty([end])
  const ways = Object.keys(edges).map((id) => id.split('/') as [string, string])
  const reach = (from: string, to: string, left: number): boolean =>
    from === to || (left > 0 && ways.some(([a, b]) => a === from && reach(b, to, left - 1)))
  for (const [a, b] of ways) expect(reach(b, a, names.length), 'no circle').toBe(false)
  for (const id of hidden) {
    const [a, b] = id.split('/') as [string, string]
    expect(reach(b, a, names.length), 'what is hidden would close a circle').toBe(true)
  }
  return Object.keys(edges).sort()
}

test('random histories: all replicas show the same, without circles or loose ends, also after loading', async () => {
  const options = { acyclic: true }
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const docs = ['a', 'b', 'c'].map((name) => open(name, options)) as [ReturnType<typeof open>]
      for (const { who, does, one, other } of steps) {
        const doc = docs[who] as ReturnType<typeof open>
        const { tasks: now } = doc.root
        if (does === 'meet') doc.apply((docs[(who + 1) % 3] as typeof doc).snapshot())
        else
          doc.change(({ tasks }) => {
            if (does === 'create' && !now.has(one)) tasks.create({ title: one }, { id: one })
            if (does === 'delete') tasks.delete(one)
            if (does === 'edit') tasks.edgesFrom(one)[0]?.value.kind.set(other)
            if (does === 'disconnect') tasks.disconnect(tasks.edgesTo(one)[0]?.id ?? '')
            if (does === 'connect' && now.has(one) && now.has(other)) {
              try {
                tasks.connect(one, other)
              } catch (error) {
                expect((error as Error).message).toMatch(/already exists|cycle/)
              }
            }
          })
      }
      for (const doc of [...docs, ...docs]) for (const each of docs) doc.apply(each.snapshot())
      const [first, ...rest] = docs.map(shownSlowly)
      for (const each of rest) expect(each).toEqual(first)
      const loaded = open('d', options)
      loaded.apply(docs[0].snapshot())
      expect(shownSlowly(loaded)).toEqual(first)
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})

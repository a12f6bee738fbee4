/** Trees and graphs at sizes where a quadratic cost, or recursion per level, would show. */
import { Mirror } from '@joinery/testing'
import { expect, test, vi } from 'vitest'
import { Doc, defineSchema, graph, type JsonValue, limits, lww, OrMap, struct, tree } from '../../src/index.ts'
import { TreeShape } from '../../src/types/tree-shape.ts'
import { testActor } from '../fuzz/actors.ts'

const inner = tree(struct({}))
const schema = defineSchema({
  pages: tree(struct({ title: lww<string>(), inner })),
  tasks: graph({ node: struct({}) }, { acyclic: true }),
})
const open = (name: string) => new Doc({ schema, incarnation: 'first', actor: testActor(name) })

/** How often a method is called during some work. */
function calls<T extends object>(prototype: T, method: keyof T, work: () => void): number {
  const spy = vi.spyOn(prototype as Record<string, () => unknown>, method as string)
  try {
    work()
    return spy.mock.calls.length
  } finally {
    spy.mockRestore()
  }
}

test('purging does not go through all nodes for each one, here or on a replica with subscribers', () => {
  const [ann, bob] = [open('ann'), open('bob')]
  bob.subscribe(() => {})
  const change = (edit: Parameters<typeof ann.change>[0]) => bob.apply(ann.change(edit) as Uint8Array)
  change(({ pages }) => {
    for (let i = 0; i < 100; i += 1) pages.create({}, { parent: pages.create({}, { id: `p${i}` }).id })
    for (let i = 1; i < 100; i += 1) pages.delete(`p${i}`)
  })
  const passes = calls(TreeShape.prototype, 'all', () => {
    for (const { id } of ann.root.pages.deleted()) change(({ pages }) => pages.purge(id))
  })
  expect(passes).toBeLessThan(10)
  for (const { root } of [ann, bob]) expect([root.pages.size, root.pages.deleted()]).toEqual([2, []])
})

test.each([true, false])('a chain of edges costs the same for each, beside a hidden edge; forwards: %s', (forwards) => {
  const [ann, bob] = [open('ann'), open('bob')]
  bob.apply(ann.change(({ tasks }) => ['a', 'b'].map((id) => tasks.create({}, { id }))) as Uint8Array)
  ann.change(({ tasks }) => tasks.connect('a', 'b'))
  ann.apply(bob.change(({ tasks }) => tasks.connect('b', 'a')) as Uint8Array)
  const count = 300
  const lookups = calls(OrMap.prototype, 'has', () =>
    ann.change(({ tasks }) => {
      tasks.create({}, { id: 't0' })
      for (let i = 1; i <= count; i += 1) {
        const [id, former] = [tasks.create({}, { id: `t${i}` }).id, `t${i - 1}`]
        tasks.connect(forwards ? former : id, forwards ? id : former)
      }
    }),
  )
  expect(lookups).toBeLessThan(30 * count)
  expect(ann.root.tasks.hidden().length).toBe(1)
  const [from, to] = forwards ? [`t${count}`, 't0'] : ['t0', `t${count}`]
  expect(() => ann.change(({ tasks }) => tasks.connect(from, to))).toThrow('cycle')
})

interface Node {
  readonly id: string
  readonly title?: string
  readonly inner?: readonly Node[]
  readonly children: readonly Node[]
}

/** The ids and titles on each level, through trees in nodes, too. */
function levels(json: unknown): string[][] {
  const found: string[][] = []
  for (let level = (json as { pages: Node[] }).pages; level.length > 0;) {
    found.push(level.map(({ id, title = '' }) => id + title))
    level = level.flatMap(({ children, inner = [] }) => [...children, ...inner])
  }
  return found
}

test('concurrent moves make a tree of any depth, whose JSON and patches have a limited one', () => {
  const [chains, length] = [12, 400]
  const ann = open('ann')
  ann.change(({ pages }) => {
    for (let i = 0; i < chains * length; i += 1) {
      pages.create({}, { id: `${i}`, parent: i % length === 0 ? undefined : `${i - 1}` })
    }
  })
  const snapshot = ann.snapshot()
  // Each replica moves every other chain.
  for (const first of [1, 2]) {
    const other = Doc.load(snapshot, { schema, actor: testActor(`mover${first}`) })
    const moves = other.change(({ pages }) => {
      for (let i = first; i < chains; i += 2) pages.move(`${i * length}`, { parent: `${i * length - 1}` })
    })
    ann.apply(moves as Uint8Array)
  }
  const deep = chains * length - limits.treeLevelsMax + 1
  const last = levels(JSON.parse(JSON.stringify(ann))).slice(limits.treeLevelsMax - 2)
  expect(last.map((ids) => ids.length)).toEqual([1, deep])
  expect(ann.root.pages.pathTo('4799').length).toBe(4800)

  const mirror = new Mirror(ann.toJSON() as JsonValue)
  ann.subscribe(({ patches }) => mirror.apply(patches))
  ann.change(({ pages }) => {
    pages.byId('3000')?.title.set('deep')
    pages.delete('4790')
    pages.restore('4790')
    pages.move('4000', {})
    const lines = pages.byId('998')?.inner
    lines?.create({}, { parent: lines.create({}).id })
  })
  expect(levels(mirror.toJSON())).toEqual(levels(ann.toJSON()))
  expect(levels(ann.toJSON()).length).toBe(limits.treeLevelsMax)
})

test('an id that is not a string is refused, as no snapshot could hold it', () => {
  const ann = open('ann')
  const create = () => ann.change(({ pages }) => void pages.create({}, { id: [] as never }))
  expect(create).toThrow(expect.objectContaining({ code: 'CORE_VALUE_INVALID' }))
})

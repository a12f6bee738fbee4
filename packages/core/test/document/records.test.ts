/** Records in lists: found, moved and created by their ids. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  Doc,
  defineSchema,
  dwFlag,
  ewFlag,
  gCounter,
  gSet,
  type JsonOf,
  list,
  lww,
  mvRegister,
  orMap,
  orSet,
  pnCounter,
  struct,
  text,
  tree,
  twoPhaseSet,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { refusal } from '../fuzz/harness.ts'

const card = struct({
  title: lww<string>(),
  notes: text(),
  votes: pnCounter(),
  labels: orSet<string>(),
  steps: list(struct({ name: lww<string>(), done: ewFlag() })),
})
const schema = defineSchema({ cards: list(card) })
const open = (name: string) => new Doc({ schema, incarnation: 'first', actor: testActor(name) })
type Board = ReturnType<typeof open>

const titles = ({ root }: Board) => [...root.cards].map(({ title }) => title.value)
const idOf = ({ root }: Board, title: string) => [...root.cards].find((each) => each.title.value === title)?.id ?? ''

/** Two replicas with the cards a, b and c. */
function pair(): [Board, Board] {
  const [ann, bob] = [open('ann'), open('bob')]
  const made = ann.change(({ cards }) => {
    for (const title of ['a', 'b', 'c']) cards.create({ title })
  })
  bob.apply(made as Uint8Array)
  return [ann, bob]
}

describe('ids', () => {
  it('are the same on every replica, after moves, edits and a reload', () => {
    const [ann, bob] = pair()
    const id = idOf(ann, 'b')
    expect(idOf(bob, 'b')).toBe(id)
    ann.apply(bob.change(({ cards }) => cards.moveBefore(id)) as Uint8Array)
    ann.change(({ cards }) => cards.byId(id)?.title.set('new'))
    const loaded = Doc.load(ann.snapshot(), { schema, actor: testActor('ann', 1) })
    for (const doc of [ann, loaded]) {
      expect(doc.root.cards.byId(id)?.toJSON()).toEqual({ title: 'new' })
      expect([doc.root.cards.indexOf(id), doc.root.cards.idAt(2), idOf(doc, 'new')]).toEqual([2, id, id])
    }
  })

  it('are keys in a map, and leave fields of the same name alone', () => {
    const own = defineSchema({
      rooms: orMap(struct({ size: lww<number>() })),
      own: list(struct({ id: lww<string>() })),
    })
    const doc = new Doc({ schema: own, incarnation: 'first', actor: testActor('ann') })
    doc.change((root) => {
      root.rooms.open('kitchen').size.set(12)
      root.own.create({ id: 'x-1' })
    })
    expect([doc.root.rooms.open('kitchen').id, doc.root.own.get(0)?.id.value]).toEqual(['kitchen', 'x-1'])
  })

  it('of no element find nothing, and are refused where something is changed', () => {
    const [ann, bob] = pair()
    const [id, other] = [idOf(ann, 'a'), idOf(ann, 'b')]
    ann.change(({ cards }) => cards.deleteById(id))
    bob.change(({ cards }) => cards.create({ title: 'unknown to ann' }))
    const unknown = ['', 'card', id, idOf(bob, 'unknown to ann'), '0@', `99${other}`, `4294967296${other}`]
    for (const each of unknown) {
      expect([ann.root.cards.byId(each), ann.root.cards.indexOf(each)]).toEqual([undefined, undefined])
      for (const [moved, before] of [[each], [each, other], [other, each]] as [string, string?][]) {
        const refused = refusal(() => ann.change(({ cards }) => cards.moveBefore(moved, before)))
        expect(refused?.code).toBe('CORE_POSITION_INVALID')
      }
    }
    expect(titles(ann)).toEqual(['b', 'c'])
  })
})

describe('undo', () => {
  it('moves a record back, and brings a removed one back for those who only know its former id', () => {
    const [ann, bob] = pair()
    const undo = ann.undoManager({ groupMs: 0 })
    const id = idOf(ann, 'c')
    const send = (change: Uint8Array | undefined) => bob.apply(change as Uint8Array)
    send(ann.change(({ cards }) => cards.moveBefore(id, idOf(ann, 'a'))))
    expect(titles(bob)).toEqual(['c', 'a', 'b'])
    undo.undo()
    expect(titles(ann)).toEqual(['a', 'b', 'c'])
    ann.change(({ cards }) => cards.deleteById(id))
    expect(ann.root.cards.byId(id)).toBeUndefined()
    undo.undo()
    bob.apply(ann.changesSince(bob.version()) ?? ann.snapshot())
    for (const doc of [ann, bob]) expect(doc.root.cards.byId(id)?.title.value).toBe('c')
    bob.change(({ cards }) => cards.moveBefore(id, idOf(bob, 'a')))
    expect(titles(bob)).toEqual(['c', 'a', 'b'])
  })

  it('takes a record back with its initial values, in one step', () => {
    const [ann] = pair()
    const undo = ann.undoManager({ groupMs: 0 })
    const values = { title: 'd', notes: 'long', votes: 2, labels: ['new'], steps: [{ name: 'first', done: true }] }
    ann.change(({ cards }) => cards.create(values))
    undo.undo()
    expect(titles(ann)).toEqual(['a', 'b', 'c'])
    undo.redo()
    expect(ann.root.cards.get(3)?.toJSON()).toEqual(values)
  })
})

describe('initial values', () => {
  const every = struct({
    lww: lww<{ a: number[] } | null>(),
    mv: mvRegister<number>(),
    up: gCounter(),
    both: pnCounter(),
    grows: gSet<string>(),
    final: twoPhaseSet<number>(),
    set: orSet<string>(),
    on: ewFlag(),
    off: dwFlag(),
    text: text(),
    plain: list<string>(),
    numbers: list(lww<number>()),
    nested: list(list(struct({ name: text() }))),
    map: orMap(),
    typed: orMap(struct({ name: lww<string>(), tags: orSet<string>() })),
    counts: orMap(pnCounter()),
    part: struct({ name: lww<string>() }),
    outline: tree(struct({ name: lww<string>() })),
  })
  const all: JsonOf<typeof every> = {
    lww: { a: [1] },
    mv: [1],
    up: 3,
    both: -2,
    grows: ['x'],
    final: [7],
    set: ['x', 'y'],
    on: true,
    off: false,
    text: 'text',
    plain: ['a', 'b'],
    numbers: [1, 2],
    nested: [[{ name: 'deep' }], []],
    map: { k: [1] },
    typed: { a: { name: 'A', tags: ['t'] }, b: {} },
    counts: { a: 1 },
    part: { name: 'part' },
    outline: [
      { id: 'a', name: 'A', children: [{ id: 'b', name: 'B', children: [] }] },
      { id: 'c', name: 'C', children: [] },
    ],
  }
  const listOf = (name = 'ann') => {
    const of = defineSchema({ records: list(every) })
    return new Doc({ schema: of, incarnation: 'first', actor: testActor(name) })
  }

  it('are what toJSON returns, for every type', () => {
    const doc = listOf()
    doc.change(({ records }) => records.create(all))
    expect(doc.toJSON()).toEqual({ records: [all] })
    doc.change(({ records }) => records.create(records.get(0)?.toJSON() ?? {}, 0))
    expect(doc.toJSON()).toEqual({ records: [all, all] })
  })

  it('may be undefined, zero or missing', () => {
    const doc = listOf()
    const part = { lww: undefined, up: 0, both: 0, lists: undefined } as object
    expect(refusal(() => doc.change(({ records }) => records.create(part)))?.message).toContain('"lists"')
    doc.change(({ records }) => records.create({ up: 0, both: 0, ...({ lww: undefined } as object) }))
    doc.change(({ records }) => records.create({}))
    expect(doc.toJSON()).toEqual({ records: [{}, {}] })
  })

  it.each([
    ['a field that is not in the schema', { titel: 'x' }, '"titel"'],
    ['a field of the object itself', { constructor: 'x' }, '"constructor"'],
    ['text for a set', { set: 'urgent' }, '"set"'],
    ['a number for a text', { text: 5 }, '"text"'],
    ['a list for a text', { text: ['a'] }, '"text"'],
    ['text for a counter', { both: '5' }, '"both"'],
    ['a counter that goes down and cannot', { up: -1 }, 'positive'],
    ['half a vote', { both: 0.5 }, 'integer'],
    ['null for a flag', { on: null }, '"on"'],
    ['a list for a struct', { part: [] }, '"part"'],
    ['nothing for a struct', { part: null }, '"part"'],
    ['a wrong field of a node', { outline: [{ titel: 'x' }] }, '"titel"'],
    ['a wrong field further down', { nested: [[{ name: 'x', other: 1 }]] }, '"other"'],
    ['what is no JSON', { lww: new Map() }, 'Map'],
    ['an array', [], '"element"'],
    ['null', null, '"element"'],
  ])('refuse %s, and leave nothing behind', (_, values, why) => {
    const doc = listOf()
    const refused = doc.change(({ records }) => {
      records.create({ text: 'before' })
      const { code, message } = refusal(() => records.create(values as object, 0)) ?? {}
      expect(code).toBe('CORE_VALUE_INVALID')
      expect(message).toContain(why)
    })
    const other = listOf('bob')
    other.apply(refused as Uint8Array)
    expect([doc.toJSON(), other.toJSON()]).toEqual([
      { records: [{ text: 'before' }] },
      { records: [{ text: 'before' }] },
    ])
  })
})

/** One replica, and the ids that a plain array has after the same steps. */
interface Replica {
  readonly doc: Board
  order: string[]
  /** How many of all changes it has. */
  seen: number
}

describe('several replicas', () => {
  /** Kinds: receive, create, delete, and moves to the end or before another record. */
  const step = fc.record({ by: fc.nat(2), kind: fc.nat(5), at: fc.nat(30), to: fc.nat(30) })

  it('do what an array does, and end with the same records, each of them once', async () => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 1, maxLength: 50 }), (steps) => {
        const changes: Uint8Array[] = []
        const made = new Map<string, string>()
        const deleted = new Set<string>()
        const replicas = ['ann', 'bob', 'cleo'].map((name): Replica => ({ doc: open(name), order: [], seen: 0 }))
        const receive = (replica: Replica): void => {
          for (const change of changes.slice(replica.seen)) replica.doc.apply(change)
          replica.seen = changes.length
          replica.order = replica.doc.root.cards.ids()
        }
        for (const { by, kind, at, to } of steps) {
          const replica = replicas[by] as Replica
          if (kind === 0) receive(replica)
          const { doc, order } = replica
          const [id, other] = [order[at % order.length], order[to % order.length]]
          const change = doc.change(({ cards }) => {
            if (kind === 1 || id === undefined || other === undefined) {
              const index = at % (order.length + 1)
              const title = `card ${made.size}`
              const created = cards.create({ title }, index)
              made.set(created.id, title)
              order.splice(index, 0, created.id)
            } else if (kind === 2) {
              cards.deleteById(id)
              deleted.add(id)
              order.splice(order.indexOf(id), 1)
            } else if (kind > 2 && id !== other) {
              const before = kind === 3 ? undefined : other
              cards.moveBefore(id, before)
              order.splice(order.indexOf(id), 1)
              order.splice(before === undefined ? order.length : order.indexOf(before), 0, id)
            }
          })
          if (change !== undefined) changes.push(change)
          expect(doc.root.cards.ids()).toEqual(replica.order)
        }
        for (const replica of replicas) receive(replica)
        const left = [...made].filter(([id]) => !deleted.has(id))
        for (const { doc, order } of replicas) {
          expect(order).toEqual(replicas[0]?.order)
          expect([...order].sort()).toEqual(left.map(([id]) => id).sort())
          for (const [id, title] of left) expect(doc.root.cards.byId(id)?.title.value).toBe(title)
        }
      }),
    )
  })
})

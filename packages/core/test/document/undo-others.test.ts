// Release test: random histories take long.
/** Undo takes back what one did oneself: what others wrote stays, and what was there before comes back whole. */
import { describe, expect, it } from 'vitest'
import {
  Doc,
  defineSchema,
  ewFlag,
  type Fields,
  HybridClock,
  type JsonValue,
  list,
  lww,
  mvRegister,
  type OrMap,
  orMap,
  orSet,
  pnCounter,
  struct,
  text,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { refusal } from '../fuzz/harness.ts'

const record = struct({ title: lww<string>(), body: text(), votes: pnCounter(), tags: orSet<string>() })
const schema = defineSchema({
  notes: orMap(record),
  items: list(record),
  lists: list(list<string>()),
  values: orMap(),
  tags: orSet<string>(),
  choice: mvRegister<number>(),
  names: mvRegister<string>(),
  on: ewFlag(),
  body: text(),
})
type Root = Fields<(typeof schema)['fields'] & object>

const open = (name: string) => new Doc({ schema, incarnation: 'first', actor: testActor(name) })
type Edit = (root: ReturnType<typeof open>['root']) => void

/** Two replicas that receive each change of the other at once. */
function pair() {
  const [ann, bob] = [open('ann'), open('bob')]
  const undo = ann.undoManager({ groupMs: 0 })
  const tell = (to: typeof ann, bytes: Uint8Array | undefined): void => void (bytes && to.apply(bytes))
  return {
    ann,
    bob,
    undo,
    byAnn: (edit: Edit) => tell(bob, ann.change(edit)),
    byBob: (edit: Edit) => tell(ann, bob.change(edit)),
    takeBack: () => tell(bob, undo.undo()),
    /** The steps outlive the process. */
    reopened() {
      const steps = JSON.parse(JSON.stringify(undo.steps())) as JsonValue
      const doc = Doc.load(ann.snapshot(), { schema, actor: testActor('ann', 1) })
      return { doc, undo: doc.undoManager({ steps, groupMs: 0 }) }
    },
  }
}

describe('undo of making a record keeps it if others had edited it before it was deleted and restored', () => {
  const kinds: Readonly<Record<string, readonly [create: Edit, write: Edit, remove: Edit]>> = {
    'under a key': [
      ({ notes }) => notes.open('n').title.set('T'),
      ({ notes }) => notes.open('n').body.insert(0, 'hours of Bob'),
      ({ notes }) => notes.remove('n'),
    ],
    'in a list': [
      ({ items }) => items.create().title.set('T'),
      ({ items }) => items.get(0)?.body.insert(0, 'hours of Bob'),
      ({ items }) => items.delete(0),
    ],
    'as an element of a set': [
      ({ tags }) => tags.add('hours of Bob'),
      ({ tags }) => tags.add('hours of Bob'),
      ({ tags }) => tags.remove('hours of Bob'),
    ],
  }
  it.each(Object.entries(kinds))('%s', (_, [create, write, remove]) => {
    const { ann, bob, undo, byAnn, byBob, takeBack, reopened } = pair()
    byAnn(create)
    byBob(write)
    byAnn(remove)
    takeBack()
    const later = reopened()
    takeBack()
    expect(JSON.stringify(ann.toJSON())).toContain('hours of Bob')
    expect(bob.toJSON()).toEqual(ann.toJSON())
    later.undo.undo()
    expect(JSON.stringify(later.doc.toJSON())).toContain('hours of Bob')
    // What one removes oneself and makes anew is one's own again.
    byAnn(remove)
    byAnn(create)
    undo.undo()
    expect(JSON.stringify(ann.toJSON())).not.toContain('T')
  })
})

describe('undo keeps restored content of others when it undoes what surrounds that', () => {
  type Note = ReturnType<ReturnType<typeof open>['root']['notes']['open']>
  const parts: Readonly<Record<string, readonly [write: (note: Note) => void, take: (note: Note) => void]>> = {
    'text that was deleted': [(note) => note.body.insert(0, 'Bob'), (note) => note.body.delete(0, 3)],
    'a value that was overwritten': [(note) => note.title.set('Bob'), (note) => note.title.set('Ann')],
    'an element that was removed': [(note) => note.tags.add('Bob'), (note) => void note.tags.remove('Bob')],
  }
  it.each(Object.entries(parts))('%s', (_, [write, take]) => {
    const { ann, byAnn, byBob, takeBack } = pair()
    byAnn(({ notes }) => notes.open('n').body.insert(0, 'x'))
    byBob(({ notes }) => write(notes.open('n')))
    byAnn(({ notes }) => take(notes.open('n')))
    takeBack()
    takeBack()
    expect(JSON.stringify(ann.toJSON())).toContain('Bob')
  })

  it('also after a change has failed in between', () => {
    const { ann, byAnn, byBob, takeBack } = pair()
    byAnn(({ notes }) => notes.open('n').body.insert(0, 'x'))
    byBob(({ notes }) => notes.open('n').body.insert(1, 'Bob'))
    byAnn(({ notes }) => notes.remove('n'))
    takeBack()
    const fail = () =>
      ann.change(({ notes }) => {
        notes.remove('n')
        throw new Error('changed my mind')
      })
    expect(fail).toThrow('changed my mind')
    takeBack()
    expect(ann.root.notes.toJSON()).toEqual({ n: { body: 'xBob' } })
  })
})

describe('undo of a concurrent write removes only the own one', () => {
  const writes: Readonly<Record<string, readonly [write: (name: string) => Edit, left: JsonValue]>> = {
    'values that stand side by side': [
      (name) =>
        ({ names }) =>
          names.set(name),
      { names: ['Bob'] },
    ],
    'a value under a key': [
      (name) =>
        ({ values }) =>
          values.setLww('k', name),
      { values: { k: 'Bob' } },
    ],
    'the title of a record': [
      (name) =>
        ({ notes }) =>
          notes.open('k').title.set(name),
      { notes: { k: { title: 'Bob' } } },
    ],
  }
  // Concurrent values have no fixed order.
  const sorted = (json: unknown) =>
    JSON.stringify(json, (_, value) => (Array.isArray(value) ? value.toSorted() : value))
  it.each(Object.entries(writes))('%s', (_, [write, left]) => {
    const { ann, bob, undo } = pair()
    const theirs = bob.change(write('Bob')) as Uint8Array
    bob.apply(ann.change(write('Ann')) as Uint8Array)
    ann.apply(theirs)
    const before = ann.toJSON()
    undo.undo()
    expect(ann.toJSON()).toEqual(left)
    undo.redo()
    expect(sorted(ann.toJSON())).toEqual(sorted(before))
  })

  it('a count that the other user has removed since is not subtracted again', () => {
    const { ann, undo, byAnn, byBob } = pair()
    byAnn(({ notes }) => notes.open('k').votes.increment(5))
    byBob(({ notes }) => notes.remove('k'))
    byBob(({ notes }) => notes.open('k').votes.increment(2))
    undo.undo()
    expect(ann.root.notes.toJSON()).toEqual({ k: { votes: 2 } })
  })
})

describe('undo of a value of another type under a key keeps the former one', () => {
  const others: Readonly<Record<string, (map: OrMap) => void>> = {
    text: (map) => map.open('k', text()).insert(0, 'x'),
    'several values': (map) => map.open('k', mvRegister()).set(1),
    counter: (map) => map.open('k', pnCounter()).increment(),
    flag: (map) => map.open('k', ewFlag()).enable(),
  }
  const makes = Object.entries({ ...others, 'a plain value': (map: OrMap) => map.setLww('k', 'plain') })
  it.each(makes.flatMap(([before, first]) => makes.map(([name, then]) => [before, name, first, then] as const)))(
    '%s, then %s',
    (before, name, first, then) => {
      if (before === name) return
      const { ann, undo, byAnn } = pair()
      byAnn(({ values }) => first(values))
      const was = ann.toJSON()
      byAnn(({ values }) => then(values))
      const is = ann.toJSON()
      for (let i = 0; i < 2; i += 1) {
        undo.undo()
        expect(ann.toJSON()).toEqual(was)
        undo.redo()
        expect(ann.toJSON()).toEqual(is)
      }
    },
  )
})

it('undo of removing a key that others have edited since restores only what is missing', () => {
  const { ann, bob, undo, byAnn } = pair()
  byAnn(({ notes }) => {
    const note = notes.open('n')
    note.title.set('T')
    note.body.insert(0, 'long')
    note.tags.add('t')
    note.votes.increment(10)
  })
  const removal = ann.change(({ notes }) => notes.remove('n')) as Uint8Array
  const meanwhile: Edit = ({ notes }) => {
    notes.open('n').votes.increment()
    notes.open('n').body.insert(4, '!')
  }
  ann.apply(bob.change(meanwhile) as Uint8Array)
  bob.apply(removal)
  undo.undo()
  expect(ann.root.notes.toJSON()).toEqual({ n: { title: 'T', body: 'long!', tags: ['t'], votes: 11 } })
})

describe('everything that is removed at once', () => {
  const fills: Readonly<Record<string, Edit>> = {
    tags: ({ tags }) => tags.add('x'),
    values: ({ values }) => values.setLww('k', 1),
    notes: ({ notes }) => notes.open('k').votes.increment(3),
    choice: ({ choice }) => choice.set(1),
    on: ({ on }) => on.enable(),
    body: ({ body }) => body.insert(0, 'x'),
    lists: ({ lists }) => lists.create().push('x'),
  }
  it.each(Object.entries(fills))('comes back: %s', (name, fill) => {
    const { ann, undo, byAnn } = pair()
    byAnn(fill)
    const before = ann.toJSON()
    byAnn((root) => root[name as keyof Root].observedReset())
    expect(ann.toJSON()).not.toEqual(before)
    undo.undo()
    expect(ann.toJSON()).toEqual(before)
    undo.redo()
    expect(ann.toJSON()).not.toEqual(before)
  })

  it.each(['title', 'votes', 'tags'] as const)('below a key, too: %s', (field) => {
    const { ann, undo, byAnn } = pair()
    byAnn(({ notes }) => {
      const note = notes.open('k')
      note.title.set('T')
      note.votes.decrement(2)
      note.tags.add('t')
    })
    const before = ann.toJSON()
    byAnn(({ notes }) => notes.open('k')[field].observedReset())
    undo.undo()
    expect(ann.toJSON()).toEqual(before)
  })
})

it('concurrent values are concurrent again', () => {
  const { ann, bob, undo, byAnn } = pair()
  const [one, two] = [ann.change(({ choice }) => choice.set(1)), bob.change(({ choice }) => choice.set(2))]
  ann.apply(two as Uint8Array)
  bob.apply(one as Uint8Array)
  const before = [...ann.root.choice.values]
  expect(before).toHaveLength(2)
  for (let i = 0; i < 2; i += 1) {
    byAnn(({ choice }) => choice.set(3))
    const bytes = undo.undo() as Uint8Array
    expect(ann.root.choice.values).toEqual(before)
    bob.apply(bytes)
    expect(bob.snapshot()).toEqual(ann.snapshot())
    bob.apply(undo.redo() as Uint8Array)
    expect(ann.root.choice.values).toEqual([3])
    bob.apply(undo.undo() as Uint8Array)
  }
})

it('a move in a list that undo has copied is redone', () => {
  const { ann, undo, byAnn } = pair()
  byAnn(({ lists }) => lists.create().push('x', 'y'))
  byAnn(({ lists }) => lists.get(0)?.move(0, 1))
  undo.undo()
  undo.undo()
  expect(ann.root.lists.toJSON()).toEqual([])
  undo.redo()
  undo.redo()
  expect(ann.root.lists.toJSON()).toEqual([['y', 'x']])
})

describe('changes that follow each other are undone together', () => {
  it('by elapsed time, not by the clocks of others', () => {
    let wallMs = 1_700_000_000_000
    const clock = new HybridClock(() => wallMs)
    const doc = new Doc({ schema, incarnation: 'first', actor: { id: testActor('a').id, clock } })
    const undo = doc.undoManager()
    clock.observe((wallMs + 50_000) * 1000)
    for (const letter of 'abc') {
      doc.change(({ body }) => body.insert(0, letter))
      wallMs += 600
    }
    undo.undo()
    expect(doc.root.body.toString()).toBe('ba')
    wallMs -= 3_600_000
    doc.change(({ body }) => body.insert(0, 'd'))
    undo.undo()
    expect(doc.root.body.toString()).toBe('ba')
  })
})

describe('of very much', () => {
  /** More than a function call can take arguments. */
  const MANY = 130_000

  it('entries of one change are undone together', () => {
    const doc = open('a')
    const undo = doc.undoManager()
    doc.change(({ body }) => body.insert(0, 'x'))
    doc.change(({ values }) => {
      for (let i = 0; i < MANY; i += 1) values.setLww(`${i}`, i)
    })
    expect(doc.root.values.size).toBe(MANY)
    undo.undo()
    expect(doc.root.values.size).toBe(0)
  })

  it('elements that were inserted one by one are deleted at once, and restored', () => {
    const doc = open('a')
    doc.change(({ lists }) => {
      const made = lists.create()
      for (let i = 0; i < MANY; i += 1) made.insert(0, `${i}`)
    })
    const undo = doc.undoManager()
    doc.change(({ lists }) => lists.get(0)?.delete(0, MANY))
    undo.undo()
    expect(doc.root.lists.get(0)?.length).toBe(MANY)
  })

  it('a text that is deleted and restored many times is remembered as one run', () => {
    const doc = open('a')
    doc.change(({ body }) => body.insert(0, 'x'.repeat(MANY)))
    const undo = doc.undoManager({ groupMs: 0 })
    doc.change(({ body }) => body.delete(0, MANY))
    for (let i = 0; i < 4; i += 1) {
      undo.undo()
      undo.redo()
    }
    const { copies } = undo.steps() as { copies: JsonValue[] }
    expect(copies.length).toBeLessThan(10)
  })
})

it('a counter beyond all safe numbers can be removed with its key', () => {
  const { ann, bob, undo, byAnn, byBob } = pair()
  for (const by of [byAnn, byBob]) by(({ notes }) => notes.open('k').votes.increment(Number.MAX_SAFE_INTEGER))
  byAnn(({ notes }) => notes.remove('k'))
  expect(ann.root.notes.size).toBe(0)
  bob.apply(undo.undo() as Uint8Array)
  expect(bob.root.notes.toJSON()).toEqual({ k: { votes: `${2n * BigInt(Number.MAX_SAFE_INTEGER)}` } })
})

it('the handle of an element from a failed change does not write into the next one', () => {
  const { ann } = pair()
  let stale: ReturnType<typeof ann.root.items.create> | undefined
  expect(() =>
    ann.change(({ items }) => {
      stale = items.create()
      throw new Error('changed my mind')
    }),
  ).toThrow('changed my mind')
  ann.change(({ items }) => items.create().body.insert(0, 'real'))
  expect(refusal(() => ann.change(() => stale?.body.insert(0, 'stale')))?.code).toBe('CORE_PRECONDITION_FAILED')
  expect(ann.root.items.toJSON()).toEqual([{ body: 'real' }])
})

describe('content that others made, deleted and restored', () => {
  const kinds: Readonly<Record<string, readonly [make: Edit, remove: Edit]>> = {
    'a record under a key': [({ notes }) => notes.open('n').title.set('T'), ({ notes }) => notes.remove('n')],
    'a record in a list': [({ items }) => items.create().title.set('T'), ({ items }) => items.delete(0)],
    'a plain value': [({ values }) => values.setLww('v', 1), ({ values }) => values.remove('v')],
    'an element of a set': [({ tags }) => tags.add('x'), ({ tags }) => tags.remove('x')],
  }
  it.each(Object.entries(kinds))('%s goes again when that is done again', (_, [make, remove]) => {
    const { ann, bob, undo, byAnn, byBob, takeBack } = pair()
    byBob(make)
    const there = ann.toJSON()
    byAnn(remove)
    const empty = ann.toJSON()
    for (let i = 0; i < 2; i += 1) {
      takeBack()
      expect(ann.toJSON()).toEqual(there)
      bob.apply(undo.redo() as Uint8Array)
      expect([ann.toJSON(), bob.toJSON()]).toEqual([empty, empty])
    }
  })

  it.each(Object.entries(kinds))(
    '%s is forgotten once they removed it: who makes it anew can undo that',
    (_, [make, remove]) => {
      const { ann, byAnn, byBob, takeBack } = pair()
      byBob(make)
      byAnn(remove)
      takeBack()
      byBob(remove)
      const empty = ann.toJSON()
      byAnn(make)
      takeBack()
      expect(ann.toJSON()).toEqual(empty)
    },
  )

  it('still counts as theirs after a failed change that removed it', () => {
    const { ann, byAnn, byBob, takeBack } = pair()
    byAnn(({ notes }) => notes.open('n').title.set('T'))
    byBob(({ notes }) => notes.open('n').tags.add('of Bob'))
    byAnn(({ notes }) => notes.remove('n'))
    takeBack()
    const fail = () =>
      ann.change(({ notes }) => {
        notes.remove('n')
        throw new Error('changed my mind')
      })
    expect(fail).toThrow('changed my mind')
    takeBack()
    expect(ann.toJSON()).toMatchObject({ notes: { n: { tags: ['of Bob'] } } })
  })
})

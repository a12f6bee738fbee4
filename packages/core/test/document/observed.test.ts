/** Removals that a host makes on behalf of authors who had seen an older version. */
import { expect, test } from 'vitest'
import {
  counterpart,
  Doc,
  defineSchema,
  list,
  lww,
  type Observed,
  orMap,
  pnCounter,
  struct,
  text,
  VersionVector,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const record = struct({ title: lww<string>(), votes: pnCounter() })
const schema = defineSchema({ votes: orMap(pnCounter()), notes: orMap(record), pages: list(orMap(pnCounter())) })
const open = (name: string) => new Doc({ schema, incarnation: 'first', actor: testActor(name), history: true })
type Opened = ReturnType<typeof open>

/** What an author had seen who read a document at a version. */
function seenBy(doc: Opened, since: VersionVector): Observed {
  // As hosts have it: another document, which numbers its actors in its own way.
  const past = Doc.load(doc.at(since).snapshot(), { schema, actor: testActor('past') })
  return { sees: (dot) => since.get(dot.actor) >= dot.counter, find: (container) => counterpart(container, past) }
}

test.each([
  ['ann', 'bob'],
  ['bob', 'ann'],
])('a reset counter loses what its author had seen, whoever came first (%s, then %s)', (...order) => {
  const host = open('host')
  const writers = new Map(order.map((name) => [name, open(name)]))
  const [ann, bob] = [writers.get('ann') as Opened, writers.get('bob') as Opened]
  const first = {
    ann: ann.change(({ votes }) => votes.open('k').increment(10)) as Uint8Array,
    bob: bob.change(({ votes }) => votes.open('k').increment(1)) as Uint8Array,
  }
  for (const name of order) host.apply(first[name as 'ann' | 'bob'])
  const since = host.version()
  bob.apply(first.ann)
  host.apply(bob.change(({ votes }) => votes.open('k').increment(2)) as Uint8Array)
  const removal = host.change(({ votes }) => votes.open('k').observedReset(), {
    observed: seenBy(host, since),
  }) as Uint8Array
  expect(host.root.votes.toJSON()).toEqual({ k: 2 })
  bob.apply(removal)
  expect(bob.toJSON()).toEqual(host.toJSON())
  expect(Doc.load(host.snapshot(), { schema, actor: testActor('c') }).toJSON()).toEqual(host.toJSON())
})

test('a record stays whole if it was edited after the version that removes it', () => {
  const [host, bob] = [open('host'), open('bob')]
  bob.apply(host.change(({ notes }) => notes.open('k').title.set('T')) as Uint8Array)
  const since = host.version()
  host.apply(bob.change(({ notes }) => notes.open('k').votes.increment(5)) as Uint8Array)
  host.change(({ notes }) => notes.remove('k'), { observed: seenBy(host, since) })
  expect(host.root.notes.toJSON()).toEqual({ k: { title: 'T', votes: 5 } })
})

test('a counter in an element of a list is the same where others inserted before it', () => {
  const [host, bob] = [open('host'), open('bob')]
  bob.apply(
    host.change(({ pages }) => {
      pages.create().open('k').increment(1)
      pages.create().open('k').increment(100)
    }) as Uint8Array,
  )
  const since = host.version()
  host.apply(
    bob.change(({ pages }) => {
      pages.get(1)?.open('k').increment(7)
      pages.create(0)
    }) as Uint8Array,
  )
  const removal = host.change(({ pages }) => pages.get(2)?.open('k').observedReset(), { observed: seenBy(host, since) })
  expect(host.root.pages.toJSON()).toEqual([{}, { k: 1 }, { k: 7 }])
  bob.apply(removal as Uint8Array)
  expect(bob.toJSON()).toEqual(host.toJSON())
  expect(counterpart(host.root.votes, bob)).toBe(bob.root.votes)
  expect(host.changesSince(new VersionVector())).toBeDefined()
})

test('a key is removed whole if its author had seen everything in it', () => {
  const types = defineSchema({ map: orMap(), notes: orMap(struct({ body: text(), parts: list() })) })
  const [host, bob] = ['host', 'bob'].map(
    (name) => new Doc({ schema: types, incarnation: 'first', actor: testActor(name) }),
  )
  if (host === undefined || bob === undefined) throw new Error('not made')
  host.apply(
    bob.change(({ map, notes }) => {
      map.open('text', text()).insert(0, 'x')
      map.open('list', list()).push(1)
      notes.open('n').body.insert(0, 'x')
    }) as Uint8Array,
  )
  const since = host.version()
  const removal = host.change(
    ({ map, notes }) => {
      for (const key of ['text', 'list']) map.remove(key)
      notes.remove('n')
    },
    { observed: { sees: (dot) => since.get(dot.actor) >= dot.counter } },
  ) as Uint8Array
  expect(host.toJSON()).toEqual({ map: {}, notes: {} })
  bob.apply(removal)
  expect(bob.snapshot()).toEqual(host.snapshot())
})

test('counts are removed in a record that others have since deleted and forgotten', () => {
  const [ann, bob] = [open('ann'), open('bob')]
  bob.apply(ann.change(({ pages }) => pages.create().open('k').increment(3)) as Uint8Array)
  const deletion = ann.change(({ pages }) => pages.delete(0)) as Uint8Array
  ann.snapshot()
  expect(ann.apply(bob.change(({ pages }) => pages.get(0)?.remove('k')) as Uint8Array).applied).toHaveLength(1)
  bob.apply(deletion)
  expect(bob.snapshot()).toEqual(ann.snapshot())
})

// Integration test: many random histories.
/** Expiry changes no outcome, however many devices have edited the record. The oracle is a history without expiry. */
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  Doc,
  defineSchema,
  type Fields,
  gSet,
  list,
  lww,
  orMap,
  pnCounter,
  purgeExpired,
  richText,
  struct,
  text,
  tree,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { type Transfer, team, transfers } from './users.ts'

const parts = { title: lww<string>(), notes: text(), tags: list<string>(), body: richText(), texts: orMap(text()) }
const card = struct({ ...parts, tasks: list(struct({ ...parts, votes: pnCounter() })) })
const schema = defineSchema({ map: orMap(card), tree: tree(card) })
type Root = Fields<typeof schema.fields>
type Card = NonNullable<ReturnType<Root['map']['get']>>
type Holder = keyof Root

const AT_ONCE = { ageMsMax: 0 }
const content = { title: 'secret', notes: 'secret one two', tags: ['secret', 'a', 'b'], texts: { a: 'secret' } }
const whole = { ...content, tasks: [1, 2, 3].map((votes) => ({ ...content, votes })) }
const add = (root: Root, holder: Holder) =>
  holder === 'map' ? root.map.set('r', whole) : root.tree.create(whole, { id: 'r' })

const moveIn = (items: Pick<Card['tags'], 'length' | 'move'>, n: number) =>
  items.length > 1 && items.move(n % items.length, (n + 1) % items.length)
const EDITS: ((record: Pick<Card, keyof typeof parts>, n: number, card: Card) => unknown)[] = [
  ({ title }, n) => title.set(`${n}`),
  ({ notes }, n) => notes.insert(n % (notes.length + 1), `<${n}>`),
  ({ notes }, n) => notes.length > 0 && notes.delete(n % notes.length, 1),
  ({ notes }, n) => notes.set(`${notes}`.replace(/one|\d+/, `${n % 3}`)),
  ({ body }, n) => [body.insert(n % (body.length + 1), `<${n}>`), body.mark(0, 2, 'bold', true)],
  ({ texts }, n) => texts.get('a')?.insert(1, `<${n}>`),
  ({ tags }, n) => tags.insert(n % (tags.length + 1), `${n}`),
  ({ tags }, n) => tags.length > 0 && tags.delete(n % tags.length),
  ({ tags }, n) => moveIn(tags, n),
  (_, n, { tasks }) => tasks.get(n % 3)?.votes.increment(n + 1),
  (_, n, { tasks }) => tasks.create({ title: `${n}` }, n % (tasks.length + 1)),
  (_, n, { tasks }) => tasks.length > 0 && tasks.delete(n % tasks.length),
  (_, n, { tasks }) => moveIn(tasks, n),
]

const user = fc.nat(2)
const round = fc.record({
  edits: fc.array(fc.tuple(fc.constantFrom(1, 2), fc.nat(EDITS.length - 1), fc.nat(4), fc.nat(99)), {
    minLength: 1,
    maxLength: 8,
  }),
  isUndone: fc.boolean(),
  isPurgedTwice: fc.boolean(),
  deliveries: fc.array(fc.tuple(user, user), { maxLength: 6 }),
})
type Round = typeof round extends fc.Arbitrary<infer Value> ? Value : never

/** Ann deletes the record while the others edit it. */
function play(holder: Holder, by: Transfer, rounds: readonly Round[], expires: boolean) {
  const { ann, ben, users, sync } = team(schema, (root) => add(root, holder), by)
  return rounds.map(({ edits, isUndone, isPurgedTwice, deliveries }, i) => {
    ben.edit((root) => root[holder].get('r')?.notes.append('!'))
    for (const [who, what, where, n] of edits) {
      users[who]?.edit((root) => {
        const record = root[holder].get('r') as Card
        EDITS[what]?.(record.tasks.get(where) ?? record, n, record)
      })
    }
    ann.edit((root) => root[holder].delete('r'))
    const server = Doc.load(ann.doc.snapshot(), {
      schema,
      actor: { ...testActor('server', i), clock: ann.doc.actor.clock },
    })
    if (expires) for (const doc of isPurgedTwice ? [ann.doc, server] : [ann.doc]) purgeExpired(doc, AT_ONCE)
    if (isUndone) ann.undo()
    for (const [from, to] of deliveries) if (from !== to) users[to]?.receive(users[from] as typeof ann, by)
    ann.doc.apply(server.snapshot())
    return sync()
  })
}

describe.each(['map', 'tree'] as const)('a record of a %s', (holder) => {
  test.each(transfers)('merges all late edits as if it had not expired, exchanging %s', async (by) => {
    await fc.assert(
      fc.property(fc.array(round, { minLength: 1, maxLength: 2 }), (rounds) => {
        expect(play(holder, by, rounds, true)).toEqual(play(holder, by, rounds, false))
      }),
      { numRuns: Math.ceil(historyRuns / 20), seed: historySeed },
    )
  })

  test('keeps a late edit of a list record that the first device to return has never had', () => {
    const { ann, ben, cem, sync } = team(schema, (root) => add(root, holder), 'snapshots')
    ann.edit((root) => root[holder].get('r')?.tasks.create({ title: 'New', notes: 'Text' }))
    cem.receive(ann)
    ben.edit((root) => root[holder].get('r')?.title.set('Ben'))
    cem.edit((root) => root[holder].get('r')?.tasks.get(3)?.notes.append('!'))
    ann.edit((root) => root[holder].delete('r'))
    purgeExpired(ann.doc, AT_ONCE)
    ben.receive(ann, 'snapshots')
    cem.receive(ben, 'snapshots')
    sync()
    expect(ann.doc.root[holder].get('r')?.tasks.get(3)?.toJSON()).toMatchObject({ title: 'New', notes: 'Text!' })
  })

  test('leaves none of its content when it expires, also for a second time', () => {
    const { ann, ben, sync } = team(schema, (root) => add(root, holder))
    const isStored = () => Buffer.from(ann.doc.snapshot()).includes('secret')
    for (const title of ['first', 'second']) {
      ann.edit((root) => root[holder].delete('r'))
      expect(isStored()).toBe(true)
      purgeExpired(ann.doc, AT_ONCE)
      expect([isStored(), purgeExpired(ann.doc, AT_ONCE)]).toEqual([false, []])
      ben.edit((root) => root[holder].get('r')?.title.set(title))
      sync()
    }
  })
})

test('a list record with a field that cannot be emptied is purged whole', () => {
  const sets = defineSchema({ map: orMap(list(struct({ seen: gSet<string>() }))) })
  const { ann, ben, sync } = team(sets, ({ map }) => map.open('r').create().seen.add('secret'))
  ann.edit(({ map }) => map.delete('r'))
  purgeExpired(ann.doc, AT_ONCE)
  expect(Buffer.from(ann.doc.snapshot()).includes('secret')).toBe(false)
  ben.edit(({ map }) => map.get('r')?.create())
  expect(sync()).toEqual({ map: { r: [{ seen: ['secret'] }, {}] } })
})

test('the emptied records of lists count among the 10,000 that a document remembers', () => {
  const rows = defineSchema({ map: orMap(list(struct({ n: lww<number>() }))) })
  const doc = new Doc({ schema: rows, incarnation: 'first', actor: testActor('ann') })
  const sizes = ['a', 'b'].map((key) => {
    doc.change(({ map }) =>
      map.set(
        key,
        Array.from({ length: 10_000 }, (_, n) => ({ n })),
      ),
    )
    doc.change(({ map }) => map.delete(key))
    purgeExpired(doc, AT_ONCE)
    return doc.snapshot().length
  })
  expect(sizes[1]).toBeLessThan(1.1 * (sizes[0] as number))
})

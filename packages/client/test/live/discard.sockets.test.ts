// Integration test: starts servers for many scenarios.
/** A guest who may comment, and not touch cards: what was permitted stays when the rest is discarded. */
import { defineSchema, list, lww, orMap, pnCounter, struct, text } from '@joinery/core'
import { migrate } from '@joinery/storage/archive'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import { seededRandom } from '@joinery/testing'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import type { DocOf } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { newOrigin, type Origin } from './origin.ts'
import { client, clients, until } from './support.ts'

const schema = defineSchema({
  cards: list(struct({ name: lww<string>(), body: text() })),
  comments: list<string>(),
  votes: pnCounter(),
  // Fields may be named as what containers can do, and maps hold values of any type.
  open: lww<string>(),
  get: lww<string>(),
  labels: orMap(),
  notes: text(),
})
type Doc = DocOf<typeof schema>

let url: string
let line: CuttableLine
let id = 0
let witness: Doc
let isGranted = false

const asPermitted = (name: string) => (fields: readonly string[] | 'all') =>
  name === 'owner' || isGranted || (fields !== 'all' && !fields.includes('cards')) || 'guests leave cards as they are'

beforeEach(async () => {
  const { server } = await startServer({
    policy: (request) => request.action !== 'write' || asPermitted(request.principal.node)(request.fields),
  })
  url = server.url
  line = await startProxy(server.port)
  id += 1
  witness = await opened('owner', url)
  witness.change(({ cards }) => {
    for (const name of ['one', 'two']) cards.create().name.set(name)
  })
  await witness.saved()
})
afterEach(async () => {
  isGranted = false
  line.restore()
  await line.close()
})

async function opened(node: string, at: string, medium?: MemoryMedium): Promise<Doc> {
  const doc = client(at, node, medium && { storage: memoryStore({ medium }) }).open(`board-${id}`, schema) as Doc
  await doc.ready
  return doc
}

async function offlineGuest(medium?: MemoryMedium): Promise<Doc> {
  const doc = await opened('guest', line.url, medium)
  await until(() => doc.status.connection === 'live', 'live')
  line.cut()
  await until(() => doc.status.connection === 'offline', 'offline')
  return doc
}

async function online(doc: Doc): Promise<void> {
  line.restore()
  await until(() => doc.status.refused > 0, 'refused')
}

const namesOf = (doc: Doc): unknown[] => doc.root.cards.toJSON().map((card) => (card as { name?: string }).name)

it('a comment behind a card that was moved is sent, and can be undone', async () => {
  const doc = await offlineGuest()
  expect(doc.undo.canUndo).toBe(false)
  doc.change(({ cards }) => cards.move(1, 0))
  doc.undo.stopGrouping()
  doc.change(({ comments }) => comments.push('nice'))
  await online(doc)
  expect(doc.refused.list.map(({ code }) => code)).toEqual(['permission_denied', 'behind'])
  await doc.refused.discard()
  await doc.saved()
  expect([namesOf(doc), doc.status.refused]).toEqual([['one', 'two'], 0])
  await until(() => witness.root.comments.length === 1, 'the comment')
  expect(witness.toJSON()).toEqual(doc.toJSON())
  expect(doc.undo.undo()).toBe(true)
  await doc.saved()
  await until(() => witness.root.comments.length === 0, 'no comment')
})

it('what was discarded does not come back by undo', async () => {
  const doc = await offlineGuest()
  expect(doc.undo.canUndo).toBe(false)
  const edits: ((root: Doc['root']) => void)[] = [
    ({ cards }) => {
      cards.delete(0, 1)
      cards.get(0)?.name.set('renamed')
      cards.get(0)?.body.insert(0, 'text')
    },
    ({ comments }) => comments.push('nice'),
  ]
  for (const edit of edits) {
    doc.undo.stopGrouping()
    doc.change(edit)
  }
  await online(doc)
  await doc.refused.discard()
  while (doc.undo.canUndo) doc.undo.undo()
  expect(doc.toJSON()).toEqual({ cards: [{ name: 'one' }, { name: 'two' }], comments: [] })
  while (doc.undo.canRedo) doc.undo.redo()
  expect(doc.toJSON()).toEqual({ cards: [{ name: 'one' }, { name: 'two' }], comments: ['nice'] })
  await doc.saved()
})

it('what builds on a refused edit goes with it, after a restart as well', async () => {
  const medium = memoryMedium()
  const before = await offlineGuest(medium)
  before.change(({ cards, votes }) => {
    cards.create(2).name.set('mine')
    votes.increment(5)
  })
  before.change(({ cards }) => cards.get(2)?.body.insert(0, 'text'))
  before.change(({ comments }) => comments.push('first'))
  before.change(({ votes }) => votes.increment(1))
  before.change(({ comments }) => comments.push('second'))
  await before.durable()
  for (const client of clients.splice(1)) await client.close()
  line.restore()
  const doc = await opened('guest', line.url, medium)
  await until(() => doc.status.refused === 5, 'refused')
  await doc.refused.discard()
  await doc.saved()
  await until(() => witness.root.comments.length === 2, 'both comments')
  const expected = { cards: [{ name: 'one' }, { name: 'two' }], comments: ['first', 'second'], votes: 1 }
  expect([witness.toJSON(), doc.toJSON()]).toEqual([expected, expected])
  doc.change(({ comments }) => comments.push('third'))
  await doc.saved()
  await until(() => witness.root.comments.length === 3, 'what comes later')
})

it('edits of fields with any name and of maps with any values are kept', async () => {
  const doc = await offlineGuest()
  doc.change(({ cards }) => cards.move(1, 0))
  doc.change(({ open: field }) => field.set('a'))
  doc.change(({ get }) => get.set('b'))
  doc.change(({ labels }) => labels.open('c', lww<string>()).set('d'))
  await online(doc)
  await doc.refused.discard()
  await doc.saved()
  await until(() => witness.root.labels.has('c'), 'the last of them')
  expect(witness.toJSON()).toMatchObject({ cards: [{ name: 'one' }, { name: 'two' }], open: 'a', get: 'b' })
})

it('several refused ones are discarded one after the other', async () => {
  const doc = await offlineGuest()
  for (const name of ['a', 'b', 'c']) {
    doc.change(({ cards }) => cards.get(0)?.name.set(name))
    doc.change(({ comments }) => comments.push(name))
  }
  await online(doc)
  for (let left = 3; left > 0; left -= 1) {
    await until(() => doc.status.refused === 2 * left, `${left} are left`)
    await doc.refused.discard()
  }
  await doc.saved()
  await until(() => witness.root.comments.length === 3, 'all comments')
  expect([witness.toJSON(), namesOf(doc)]).toEqual([doc.toJSON(), ['one', 'two']])
})

it('what was permitted behind a refused edit is made again where it builds on that', async () => {
  const doc = await offlineGuest()
  doc.change(({ cards, comments, votes, notes }) => {
    cards.move(1, 0)
    comments.push('moved a card')
    votes.increment(5)
    notes.insert(0, 'a')
  })
  const comment = ({ comments, labels }: Doc['root']): void => {
    comments.push('second')
    labels.setLww('x', 1)
  }
  doc.change(comment, { message: 'commented' })
  doc.change(({ votes }) => votes.increment(1))
  for (const letter of 'bcd') doc.change(({ notes }) => notes.insert(notes.length, letter))
  doc.change(({ comments }) => comments.push('third'))
  await online(doc)
  await doc.refused.discard()
  await doc.saved()
  const expected = { comments: ['second', 'third'], votes: 1, notes: 'bcd', labels: { x: 1 } }
  expect(doc.toJSON()).toEqual({ cards: [{ name: 'one' }, { name: 'two' }], ...expected })
  await until(() => witness.root.comments.length === 2, 'the comments')
  expect(witness.toJSON()).toEqual(doc.toJSON())
})

it.each([1, 2, 3, 4, 5, 6])(
  'whatever is refused, all that was permitted is there in the end: history %i',
  async (seed) => {
    const random = seededRandom(seed)
    const doc = await offlineGuest()
    const permitted = { comments: [] as string[], votes: 0, notes: '', labels: {} as Record<string, number> }
    const kinds: readonly ((root: Doc['root'], is: typeof permitted, at: number) => void)[] = [
      ({ comments }, is, at) => {
        comments.push(`${at}`)
        is.comments.push(`${at}`)
      },
      ({ votes }, is, at) => {
        votes.increment(at + 1)
        is.votes += at + 1
      },
      ({ notes }, is) => {
        notes.insert(notes.length, 'ab')
        is.notes += 'ab'
      },
      ({ labels }, is, at) => {
        labels.setLww(`${at % 3}`, at)
        is.labels[`${at % 3}`] = at
      },
    ]
    for (let at = 0; at < 20; at += 1) {
      const isRefused = at === 0 || random.below(4) === 0
      const chosen = kinds.filter(() => random.below(2) === 0)
      doc.change((root) => {
        for (const kind of chosen) kind(root, isRefused ? structuredClone(permitted) : permitted, at)
        if (isRefused) root.cards.get(0)?.name.set(`${at}`)
      })
    }
    await online(doc)
    await until(async () => {
      if (doc.status.refused > 0) await doc.refused.discard()
      return doc.status.pending === 0
    }, 'no pending edits')
    await until(() => witness.root.votes.value === permitted.votes, 'the votes')
    const { comments = [], votes = 0, notes = '', labels = {} } = witness.toJSON()
    expect({ comments, votes, notes, labels }).toEqual(permitted)
    expect([doc.toJSON(), namesOf(doc)]).toEqual([witness.toJSON(), ['one', 'two']])
  },
)

/** Edits of which the first two are refused. */
const mixed: readonly ((root: Doc['root']) => void)[] = [
  ({ cards }) => cards.get(0)?.name.set('a'),
  ({ cards }) => cards.get(1)?.name.set('b'),
  ({ comments }) => comments.push('first'),
  ({ comments }) => comments.push('second'),
]
const idOf = (doc: Doc, at: number): string => doc.refused.list[at]?.id ?? ''

it('one of several is discarded, and one is sent before the others', async () => {
  const doc = await offlineGuest()
  for (const edit of mixed) doc.change(edit)
  await online(doc)
  await doc.refused.discard(idOf(doc, 2))
  expect(doc.root.comments.toJSON()).toEqual(['second'])
  await until(() => doc.status.refused === 3, 'refused again')
  await doc.refused.retry(idOf(doc, 2))
  await expect.poll(() => witness.root.comments.toJSON()).toEqual(['second'])
  await until(() => doc.status.refused === 2, 'the others')
  expect(namesOf(doc)).toEqual(['a', 'b'])
  await expect(doc.refused.retry(idOf(doc, 1))).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  await until(() => doc.status.refused === 2, 'the others')
  for (const settle of [doc.refused.retry, doc.refused.discard]) {
    await expect(settle('none')).rejects.toMatchObject({ code: 'CLIENT_ARGUMENT' })
  }
  isGranted = true
  await doc.refused.retry()
  expect([namesOf(witness), doc.status.refused]).toEqual([['a', 'b'], 0])
})

it('an edit of what a refused one has made is sent with that', async () => {
  const doc = await offlineGuest()
  doc.change(({ cards }) => cards.create({ name: 'mine' }))
  doc.change(({ cards }) => cards.get(2)?.body.insert(0, 'text'))
  await online(doc)
  await expect(doc.refused.retry(idOf(doc, 1))).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  expect(doc.toJSON()).toMatchObject({ cards: [{ name: 'one' }, { name: 'two' }, { name: 'mine', body: 'text' }] })
  isGranted = true
  await doc.refused.retry(idOf(doc, 1))
  expect(witness.toJSON()).toEqual(doc.toJSON())
})

it('an edit that is retried is not overwritten by an earlier one', async () => {
  const doc = await offlineGuest()
  doc.change(({ cards }) => cards.move(1, 0))
  for (const value of ['older', 'newer']) doc.change(({ open }) => open.set(value))
  await online(doc)
  isGranted = true
  await doc.refused.retry(idOf(doc, 2))
  expect(doc.root.open.value).toBe('newer')
})

/** The same document in several tabs, of which the first leads. */
async function offlineTabs(count = 2): Promise<{ readonly origin: Origin; readonly docs: readonly Doc[] }> {
  const origin = newOrigin(line.url)
  const docs: Doc[] = []
  while (docs.length < count) {
    const doc = origin.openTab().open(`board-${id}`, schema) as Doc
    await doc.ready
    docs.push(doc)
  }
  await until(() => docs.every((doc) => doc.status.connection === 'live'), 'live')
  line.cut()
  await until(() => docs.every((doc) => doc.status.connection === 'offline'), 'offline')
  return { origin, docs }
}

it.each([
  ['was opened first', 0],
  ['was opened later', 1],
])('several refused ones are retried and discarded from a tab that %s', async (_which, by) => {
  const { origin, docs } = await offlineTabs()
  const doc = docs[by] as Doc
  expect(doc.undo.canUndo).toBe(false)
  for (const name of ['a', 'b']) doc.change(({ cards }) => cards.get(0)?.name.set(name))
  doc.undo.stopGrouping()
  doc.change(({ comments }) => comments.push('permitted'))
  await doc.durable()
  line.restore()
  for (let left = 2; left > 0; left -= 1) {
    await until(() => docs.every(({ status }) => status.refused === left + 1), `${left} are left`)
    await expect(doc.refused.retry()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
    await until(() => docs.every(({ status }) => status.refused === left + 1), 'refused again')
    await doc.refused.discard()
  }
  await doc.saved()
  await until(() => witness.root.comments.length === 1, 'the comment')
  for (const each of docs) {
    await until(() => each.status.refused + each.status.pending === 0, 'nothing waits')
    expect(each.toJSON()).toEqual(witness.toJSON())
  }
  expect(namesOf(doc)).toEqual(['one', 'two'])
  expect(doc.undo.undo()).toBe(true)
  await doc.saved()
  await until(() => witness.root.comments.length === 0, 'no comment')
  expect(doc.undo.canUndo).toBe(false)
  await origin.close()
})

it.each([
  ['leads', 0],
  ['does not lead', 1],
])('one of several is settled from a tab that %s', async (_which, by) => {
  const { origin, docs } = await offlineTabs()
  const doc = docs[by] as Doc
  for (const edit of mixed) doc.change(edit)
  await doc.durable()
  line.restore()
  await until(() => docs.every(({ status }) => status.refused === 4), 'refused')
  await doc.refused.retry(idOf(doc, 3))
  await expect.poll(() => witness.root.comments.toJSON()).toEqual(['second'])
  await until(() => docs.every(({ status }) => status.refused === 3), 'the others')
  await doc.refused.discard(idOf(doc, 2))
  await until(() => docs.every(({ status }) => status.refused === 2), 'the others')
  for (const each of docs) expect([namesOf(each), each.root.comments.toJSON()]).toEqual([['a', 'b'], ['second']])
  await origin.close()
})

it('what was kept can be retried after the first tab has closed', async () => {
  const { origin, docs } = await offlineTabs(3)
  const [one, doc, third] = docs as [Doc, Doc, Doc]
  for (const name of ['a', 'b']) doc.change(({ cards }) => cards.get(0)?.name.set(name))
  await doc.durable()
  line.restore()
  await until(() => doc.status.refused === 2, 'refused')
  await doc.refused.discard()
  // Each tab gets its own refusal, and one that is still under way would reject the retry.
  await until(() => docs.every(({ status }) => status.refused === 1), 'the next one')
  isGranted = true
  await one.close()
  await third.refused.retry()
  await until(() => witness.root.cards.get(0)?.name.value === 'b', 'sent by another tab')
  await until(() => doc.status.pending === 0, 'known to be saved')
  await doc.saved()
  await origin.close()
})

it('edits of several tabs that follow one another', async () => {
  const { origin, docs } = await offlineTabs()
  const [one, two] = docs as [Doc, Doc]
  two.change(({ cards }) => cards.move(1, 0))
  await until(() => namesOf(one)[0] === 'two', 'seen in the other tab')
  one.change(({ comments }) => comments.push('one'))
  await until(() => two.root.comments.length === 1, 'seen in the other tab')
  two.change(({ comments }) => comments.push('two'))
  await two.durable()
  line.restore()
  await until(() => docs.every((doc) => doc.status.refused === 3), 'refused')
  await two.refused.discard()
  await until(() => witness.root.comments.length === 2, 'both comments')
  await until(() => docs.every((doc) => namesOf(doc)[0] === 'one' && doc.root.comments.length === 2), 'in both tabs')
  await origin.close()
})

it.each(['open', 'offline'])(
  'a copied storage that is %s keeps its own edits when the original discards',
  async (how) => {
    const medium = memoryMedium()
    const first = await offlineGuest(medium)
    first.change(({ cards }) => cards.move(1, 0))
    first.change(({ notes }) => notes.insert(0, 'a'))
    await clients.pop()?.close()
    const [from, to] = [memoryStore({ medium }), memoryStore()]
    await migrate({ from, to, nowMs: 0 })
    for (const { name, value } of await from.values('client/')) await to.setValue(name, value)
    await from.close()
    const copy = client(line.url, 'guest', { storage: to }).open(first.id, schema)
    await copy.ready
    copy.change(({ notes }) => notes.insert(1, 'b'))
    if (how === 'open') await online(copy)
    const original = await opened('guest', url, medium)
    await until(() => original.status.refused > 0)
    await original.refused.discard()
    await original.saved()
    line.restore()
    await until(() => copy.status.pending === 0 && copy.status.connection === 'live')
    for (const doc of [copy, witness]) await expect.poll(() => [...`${doc.root.notes}`].sort()).toEqual(['a', 'b'])
    expect([namesOf(copy), copy.refused.list.map(({ code }) => code)]).toEqual([
      ['one', 'two'],
      ['forked', 'behind'],
    ])
  },
)

/** What everybody sees of a migrated document: back ends, lists, readers, and clients of the old release. */
import { collection, type OpenDoc } from '@joinery/client'
import {
  allTypes,
  defineMigration,
  defineSchema,
  ewFlag,
  list,
  lww,
  orMap,
  pnCounter,
  SchemaDoc,
  struct,
  text,
} from '@joinery/core'
import { planOf } from '@joinery/core/internal'
import { newActor } from '@joinery/core/system'
import { expect, test } from 'vitest'
import { type PeopleServer, startPeople } from './people.ts'

const first = defineSchema({
  title: text(),
  votes: lww<number>(),
  done: lww<boolean>(),
  cards: list(struct({ title: lww<string>(), votes: lww<number>() })),
  totals: struct({ votes: lww<number>() }),
})
const second = defineSchema({
  ...first.fields,
  title: lww<string>(),
  votes: pnCounter(),
  done: ewFlag(),
  cards: list(struct({ title: lww<string>(), votes: pnCounter() })),
})
const retype = defineMigration({ name: 'retype', from: first, to: second }, (root, old) => {
  root.title.set(old.title.toString())
  root.votes.increment(old.votes.value ?? 0)
  if (old.done.value) root.done.enable()
  for (const { id, votes } of old.cards) if (votes.value) root.cards.byId(id)?.votes.increment(votes.value)
})

async function begin(people: PeopleServer): Promise<OpenDoc<typeof first.fields>> {
  const old = people.client('anna', { nodeId: 'old' }).open('idea/1', first, { types: allTypes })
  await old.loaded
  old.change((root) => {
    root.title.insert(0, 'Plan')
    root.votes.set(5)
    root.done.set(true)
    root.cards.create({ title: 'Soup', votes: 0 })
    root.totals.votes.set(9)
  })
  await old.saved()
  return old
}

const overHttp = async (people: PeopleServer): Promise<Record<string, unknown>> =>
  (await people.call('anna', 'GET', 'docs/idea%2F1')).json.value

test.each([
  ['now', false],
  ['by an earlier release', true],
])('HTTP, lists and toJSON() show the new types of a document that is migrated %s', async (_, isEarlier) => {
  const people = await startPeople()
  const old = await begin(people)
  if (isEarlier) {
    const change = Buffer.from(retype.change(old.snapshot())).toString('base64')
    await people.call('anna', 'POST', 'docs/idea%2F1/migrations', { change })
  }
  const doc = people.client('anna').open('idea/1', second)
  await doc.loaded
  doc.change((root) => {
    root.title.set('Better plan')
    root.votes.increment(3)
    root.done.disable()
    root.cards.get(0)?.votes.increment(2)
  })
  await doc.saved()
  for (const { done, ...shown } of [await overHttp(people), doc.toJSON()]) {
    expect(shown).toEqual({
      title: 'Better plan',
      votes: 8,
      cards: [{ title: 'Soup', votes: 2 }],
      totals: { votes: 9 },
    })
    expect(done).toBeFalsy()
  }
  const fields = ['title', 'votes', 'done'] as const
  const overview = collection(people.client('anna', { nodeId: 'tv' }), 'idea/', { schema: second, fields }).find()
  await overview.loaded
  expect(overview.items[0]?.fields).toEqual({ title: 'Better plan', votes: 8, done: false })
  expect(old.toJSON()).toMatchObject({ title: 'Plan', votes: 5, done: true })
})

test('a later migration brings a type back', async () => {
  const people = await startPeople()
  await begin(people)
  const third = defineSchema({ ...second.fields, votes: lww<number>() })
  defineMigration({ name: 'back', from: second, to: third }, ({ votes }) => votes.set(0))
  const doc = people.client('anna').open('idea/1', third)
  await doc.loaded
  doc.change(({ votes }) => votes.set(7))
  await doc.saved()
  expect((await overHttp(people)).votes).toBe(7)
})

test('a reader sees that the document is not migrated, sends nothing, and migrates it once allowed to write', async () => {
  const people = await startPeople()
  await begin(people)
  await people.call('anna', 'PUT', 'docs/idea%2F1/access/user:ben', { role: 'reader' })
  let requests = 0
  const counting = (url: string, init: RequestInit): Promise<Response> => {
    requests += 1
    return fetch(url, init)
  }
  const doc = people.client('ben', { fetch: counting }).open('idea/1', second)
  await doc.loaded
  expect([doc.status.needsMigration, doc.status.lastError, doc.toJSON().votes, requests]).toEqual([
    true,
    undefined,
    undefined,
    0,
  ])
  await people.call('anna', 'PUT', 'docs/idea%2F1/access/user:ben', { role: 'writer' })
  await expect.poll(() => [doc.root.votes.value, doc.status.needsMigration]).toEqual([5, false])
})

test('somebody who may not write a field can neither migrate nor hide it', async () => {
  const people = await startPeople({
    policy: (request) =>
      request.action !== 'write' || request.principal.node !== 'kiosk' || !request.fields.includes('votes'),
  })
  const old = await begin(people)
  const kiosk = people.client('anna', { nodeId: 'kiosk' })
  const refused = kiosk.open('idea/1', second)
  await refused.loaded
  expect(refused.status).toMatchObject({ needsMigration: true, lastError: { problem: { code: 'PERMISSION_DENIED' } } })
  const stored = SchemaDoc.load(old.snapshot(), { actor: newActor('a'), types: allTypes })
  const change = Buffer.from(planOf(retype)?.retirements(0)[1]?.change(stored) ?? []).toString('base64')
  const send = (who: string): Promise<unknown> => people.call(who, 'POST', 'docs/idea%2F1/migrations', { change })
  await people.call('anna', 'PUT', 'docs/idea%2F1/access/user:kiosk', { role: 'writer' })
  expect([await send('kiosk'), (await overHttp(people)).votes]).toMatchObject([{ status: 403 }, 5])
  expect([await send('anna'), (await overHttp(people)).votes]).toMatchObject([{ status: 200 }, undefined])
})

test('ids that a migration stores are those of its records', async () => {
  const people = await startPeople()
  await begin(people)
  const columns = list(struct({ name: lww<string>() }))
  const to = defineSchema({ columns, inbox: lww<string>(), limits: orMap(lww<number>()), about: text() })
  defineMigration({ name: 'columns', from: first, to }, (root) => {
    for (const name of ['To do', 'Done']) root.limits.open(root.columns.create({ name }).id).set(3)
    root.inbox.set(root.columns.idAt(0))
  })
  const docs = ['a', 'b'].map((nodeId) => people.client('anna', { nodeId }).open('idea/1', to))
  for (const doc of docs) {
    await doc.loaded
    const ids = [...doc.root.columns].map(({ id }) => id)
    expect([doc.root.inbox.value, Object.keys(doc.toJSON().limits ?? {})]).toEqual([ids[0], ids])
  }
})

test('a migration may be larger than other requests, and one above the limit of a change is reported', async () => {
  const people = await startPeople()
  await begin(people)
  const adding = (count: number) =>
    defineMigration({ name: 'pages', from: first, to: defineSchema({ pages: list<string>() }) }, ({ pages }) => {
      for (let i = 0; i < count; i += 1) pages.push('x'.repeat(1_000_000))
    }).to
  const tooLarge = people.client('anna', { nodeId: 'a' }).open('idea/1', adding(17))
  await expect(tooLarge.loaded).rejects.toThrow(/"pages" failed.*changeBytesMax/)
  await tooLarge.close()
  const count = process.env.JOINERY_SOAK ? 16 : 2
  const doc = people.client('anna', { nodeId: 'b' }).open('idea/1', adding(count))
  await doc.loaded
  expect([doc.root.pages.length, doc.status.lastError]).toEqual([count, undefined])
})

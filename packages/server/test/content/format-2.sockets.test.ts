import { restoreVersion } from '@joinery/client'
import {
  Doc,
  defineSchema,
  defineSeed,
  type Fields,
  list,
  lww,
  orMap,
  pnCounter,
  type Seed,
  struct,
  text,
} from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { expect, onTestFinished, test, vi } from 'vitest'
import { formatOf, keepFormat1 } from '../../../core/test/migrations/format-1.ts'
import { type PeopleServer, startPeople } from '../live/people.ts'

const card = struct({ title: lww<string>(), notes: text(), votes: pnCounter() })
const fields = { cards: list(card), people: orMap(card), notes: text() }
const schema = defineSchema(fields)
type Root = Fields<typeof fields>
const roof = { title: 'Roof', notes: 'Leaks.', votes: 7 }
const notes = (value: string) => ({ type: 'doc', value: { notes: { type: 'text', value } } })

async function stored(at: PeopleServer) {
  const { json } = await at.call('backend', 'GET', 'docs/board?bytes=true')
  const bytes = Buffer.from(json.bytes, 'base64')
  const doc = Doc.load(bytes, { schema, actor: newActor('reader') })
  return { bytes, doc, format: formatOf(bytes), version: json.version as number }
}

async function filled() {
  const at = await startPeople()
  const doc = at.client('backend', { nodeId: 'phone' }).open('board', schema)
  await doc.loaded
  doc.change((root) => [root.cards.push(roof), root.people.set('r', roof), root.notes.set('one two')])
  await doc.saved()
  const before = await stored(at)
  doc.change((root) => [root.cards.clear(), root.people.clear(), root.notes.clear()])
  await doc.saved()
  return { at, doc, before }
}

test('a document that a back end creates has format 3', async () => {
  const at = await startPeople()
  await at.call('backend', 'PUT', 'docs/board', notes('Costs 100 euros'))
  expect((await stored(at)).format).toBe(3)
})

test('edits of a new document have format 3 before the device has reached the server', async () => {
  const at = await startPeople()
  const doc = at.client('backend', { nodeId: 'phone' }).open('board', schema)
  await doc.ready
  doc.change(({ cards }) => cards.push(roof))
  await doc.saved()
  expect((await stored(at)).format).toBe(3)
})

const seedOf = (of: typeof schema, text = 'Costs 100 euros') =>
  defineSeed(of, (root) => [root.cards.push(roof), root.people.set('r', roof), root.notes.set(text)])

/** Opens the board with a seed, and edits it before the server has answered. */
async function editEarly(at: PeopleServer, nodeId: string, seed: Seed<typeof fields>, edit: (root: Root) => unknown) {
  const doc = at.client('backend', { nodeId }).open('board', seed.schema, { seed })
  await doc.ready
  doc.change((root) => void edit(root))
  return doc
}

test('edits of a seed follow format 3 before the first sync', async () => {
  const at = await startPeople()
  const docs = await Promise.all([
    editEarly(at, 'phone', seedOf(schema), (root) => [root.notes.set('Costs 300 euros'), root.people.delete('r')]),
    editEarly(at, 'laptop', seedOf(schema), (root) => [
      root.notes.set('Costs 150 euros'),
      root.people.get('r')?.votes.increment(),
    ]),
  ])
  for (const doc of docs) await doc.saved()
  expect((await stored(at)).doc.toJSON()).toMatchObject({
    notes: expect.stringMatching(/^Costs (300 150|150 300) euros$/),
    people: { r: { ...roof, votes: 8 } },
  })
})

test.each([
  ['the same', 'Costs 100 euros'],
  ['another', 'Roof. Costs 100 euros'],
])('early edits upgrade a stored document of format 1 that has %s seed', async (_, text) => {
  const at = await startPeople()
  const upgrade = keepFormat1()
  const old = await editEarly(at, 'laptop', seedOf(schema, text), (root) => root.notes.append(' net'))
  await old.saved()
  upgrade()
  const doc = await editEarly(at, 'phone', seedOf(schema), (root) => root.notes.set('Costs 300 euros'))
  doc.undo.group(() => doc.change((root) => [root.cards.clear(), root.people.clear()]))
  doc.undo.undo()
  doc.change((root) => root.cards.get(0)?.notes.append(' Badly.'))
  await doc.saved()
  doc.change((root) => root.people.get('r')?.votes.increment())
  await doc.saved()
  const after = await stored(at)
  expect(after.format).toBe(3)
  expect(after.doc.toJSON()).toEqual({
    notes: `${text.replace('100', '300')} net`,
    cards: [{ ...roof, notes: 'Leaks. Badly.' }],
    people: { r: { ...roof, votes: 8 } },
  })
})

test('restoring a version shows the same ids, so an edit of that version still reaches them', async () => {
  const { at, before } = await filled()
  expect((await at.call('backend', 'POST', 'docs/board/restore', { version: before.version })).status).toBe(200)
  const { doc } = await stored(at)
  const late = before.doc.change((root) => {
    for (const each of [root.cards.get(0), root.people.get('r'), root]) each?.notes.delete(0, 4)
  })
  doc.apply(late as Uint8Array)
  expect(doc.toJSON()).toEqual(before.doc.toJSON())
})

test('the server purges what was deleted 30 days ago, and tells its subscribers', async () => {
  let aheadMs = 0
  const { now } = Date
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + aheadMs)
  onTestFinished(() => clock.mockRestore())
  const { at, doc } = await filled()
  const type = async (): Promise<boolean> => {
    for (let key = 0; key < 100; key += 1) doc.change((root) => root.notes.append('x'))
    await doc.saved()
    return (await stored(at)).bytes.includes('Leaks')
  }
  expect(await type()).toBe(true)
  aheadMs = 31 * 86_400_000
  expect(await type()).toBe(false)
  await expect.poll(() => Buffer.from(doc.snapshot()).includes('Leaks')).toBe(false)
})

test('restoreVersion brings back the same records and characters', async () => {
  const { doc, before } = await filled()
  doc.change((root) => root.notes.set('unsaved'))
  await restoreVersion(doc, before.version)
  await expect.poll(() => doc.toJSON()).toEqual(before.doc.toJSON())
  expect(doc.root.cards.ids()).toEqual(before.doc.root.cards.ids())
  expect(doc.root.notes.ids()).toEqual(before.doc.root.notes.ids())
})

// Release test: many key exchanges.
/** An edit of a list record that was deleted in format 1 reaches its restored copy exactly once. */

import { defineSchema, json, list, pnCounter, replicaOf, struct, text } from '@joinery/core'
import { describe, expect, test } from 'vitest'
import * as $ from '../../../core/src/kernel/members.ts'
import { keepFormat1 } from '../../../core/test/migrations/format-1.ts'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { documentEncryption, type EncryptionOptions } from '../../src/encrypted.ts'
import type { DocOf } from '../../src/index.ts'
import { addDevice, type Device, ID, startDevice, startPeople, until } from './support.ts'

const schema = defineSchema({ rows: list(struct({ note: text(), votes: pnCounter() })), data: json() })
type Board = DocOf<typeof schema>

const NO_TIMER = { limits: { compactionDelayMsMax: 3_600_000 } }
const bridgeOf = (doc: Board) => replicaOfDocument(doc).bridge
const roundsOf = (doc: Board): number =>
  [...bridgeOf(doc).plaintext.doc.version().entries()].filter(([id]) => replicaOf(id) === 'joinery:repair').length

async function open(device: Device, id = ID): Promise<Board> {
  const doc = device.client.open(id, schema)
  await doc.ready
  return doc
}

async function start(id = ID, options?: Partial<EncryptionOptions>) {
  const upgrade = keepFormat1()
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann', options)
  const [phone, tablet] = [await addDevice(at, 'ann', laptop, options), await addDevice(at, 'ann', laptop, options)]
  const a = await open(laptop, id)
  a.change(({ rows, data }) => {
    rows.create({ note: 'one', votes: 1 })
    data.set(['items'], [{ last: 'one' }])
  })
  await a.saved()
  const [b, c] = [await open(phone, id), await open(tablet, id)]
  await expectWords([a, b, c], 'one')
  return { at, laptop, phone, tablet, a, b, c, upgrade }
}

function remove(doc: Board): void {
  doc.undo.group(() =>
    doc.change(({ rows, data }) => {
      rows.delete(0)
      data.delete(['items', 0])
    }),
  )
  // A device has its own deletions of format 1 from storage, and so its watch has heard of them.
  const { rows } = doc.root
  rows[$.place].site.listener?.joined(rows, [], [{ actor: 0, counter: 1, count: 1 }], 1)
}

function restore(doc: Board): void {
  remove(doc)
  doc.undo.undo()
}

function edit(doc: Board, word: string): void {
  doc.change(({ rows, data }) => {
    rows.get(0)?.note.append(` ${word}`)
    rows.get(0)?.votes.increment()
    data.set(['items', 0, 'last'], word)
  })
}

/** Checks the content again once no device has a repair left to make. */
async function expectWords(docs: Board[], ...words: string[]): Promise<void> {
  const expected = docs.map(() => [
    [{ words: words.toSorted(), votes: words.length }],
    { items: [{ last: words.at(-1) }] },
  ])
  const contents = () =>
    docs.map((doc) => {
      const { rows, data } = doc.toJSON()
      return [rows?.map(({ note, votes }) => ({ words: note?.split(' ').sort(), votes })), data]
    })
  await expect.poll(contents).toEqual(expected)
  for (const doc of docs.filter(({ id }) => id === ID)) {
    await doc.saved()
    await until(() => !bridgeOf(doc).repairer.isDue)
    expect(documentEncryption(doc).status).toMatchObject({ error: undefined, problems: [] })
  }
  expect(contents()).toEqual(expected)
}

describe.each(['plain', ID])('in the document %s', (id) => {
  test.each(['edit', 'undo'])('the %s arrives last, three times', async (last) => {
    const { laptop, phone, a, b, c } = await start(id)
    const [late, early] = last === 'edit' ? [phone, a] : [laptop, b]
    const words = ['one']
    for (const word of ['two', 'three', 'four']) {
      await late.disconnect()
      restore(a)
      edit(b, word)
      words.push(word)
      await early.saved()
      await late.connect()
      await expectWords([a, b, c], ...words)
    }
  })

  test.each([
    ['edit', true],
    ['edit', false],
    ['undo', true],
    ['undo', false],
  ])('an unsent %s arrives after the upgrade (somebody has edited since: %s)', async (unsent, isEdited) => {
    const { laptop, phone, a, b, c, upgrade } = await start(id)
    const [late, early] = unsent === 'edit' ? [phone, a] : [laptop, b]
    await late.disconnect()
    restore(a)
    edit(b, 'two')
    await early.saved()
    upgrade()
    if (isEdited) c.change(({ data }) => data.set(['other'], 1))
    if (isEdited) c.change(({ data }) => data.delete(['other']))
    await c.saved()
    await late.connect()
    await expectWords([a, b, c], 'one', 'two')
  })

  test('two devices restore and edit the record, and a third edits the original', async () => {
    const { phone, tablet, a, b, c } = await start(id)
    await Promise.all([phone.disconnect(), tablet.disconnect()])
    for (const doc of [a, b]) restore(doc)
    for (const doc of [a, b, c]) edit(doc, 'two')
    await phone.connect()
    await expectWords([a, b], 'one', 'two', 'two')
    await tablet.connect()
    await expectWords([a, b, c], 'one', 'two', 'two', 'two')
  })

  test('the edit arrives while the copy is deleted', async () => {
    const { phone, a, b, c } = await start(id)
    await phone.disconnect()
    restore(a)
    remove(a)
    await a.saved()
    edit(b, 'two')
    await phone.connect()
    await b.saved()
    await Promise.all([b.close(), c.close()])
    await a.saved()
    a.undo.undo()
    await expectWords([a], 'one', 'two')
  })
})

/** The server has an undo and a concurrent edit, and nobody has repaired yet. */
async function startUnrepaired() {
  const started = await start(ID, NO_TIMER)
  const { phone, tablet, a, b } = started
  await Promise.all([phone.disconnect(), tablet.disconnect()])
  restore(a)
  await a.saved()
  edit(b, 'two')
  await phone.connect()
  await until(() => [a, b].every((doc) => bridgeOf(doc).repairer.isDue && bridgeOf(doc).carrier.pending === 0))
  return started
}

test('one of two simultaneous repairs counts, and a later edit gets its own round', async () => {
  const { tablet, a, b, c } = await startUnrepaired()
  await Promise.all([a.saved(), b.saved()])
  await expectWords([a, b], 'one', 'two')
  edit(c, 'three')
  await tablet.connect()
  await c.saved()
  await expectWords([a, b, c], 'one', 'two', 'three')
  expect(roundsOf(a)).toBe(2)
})

test('a device repairs what it finds on opening, but not again after a restart', async () => {
  const { laptop } = await startUnrepaired()
  for (let i = 0; i < 2; i += 1) {
    await laptop.restart()
    const doc = await open(laptop)
    await until(() => bridgeOf(doc).canMaintain)
    await doc.saved()
    await expectWords([doc], 'one', 'two')
    expect(roundsOf(doc)).toBe(1)
  }
})

test('compaction keeps the history for a due repair', async () => {
  const { a, b } = await startUnrepaired()
  const snapshot = bridgeOf(a).compactor.snapshot()
  if (snapshot) bridgeOf(a).outbox.write(snapshot)
  await until(() => bridgeOf(b).inbox.accepted.some(({ part }) => part.kind === 'snapshot'))
  bridgeOf(b).compactor.step()
  await b.saved()
  await expectWords([a, b], 'one', 'two')
})

test('a writer without history continues the rounds from a snapshot', async () => {
  const { at, a } = await startUnrepaired()
  const ben = await startDevice(at, 'ben')
  await documentEncryption(a).share('user:ben', { history: false })
  const bens = await open(ben)
  await documentEncryption(bens).accept()
  await expectWords([a, bens], 'one', 'two')
  await ben.disconnect()
  restore(a)
  await a.saved()
  edit(bens, 'three')
  await ben.connect()
  await expectWords([a, bens], 'one', 'two', 'three')
  expect(roundsOf(a)).toBe(2)
})

test('edits alone raise no suspicion, and an undo alone makes no round', async () => {
  const { a, b } = await start(ID, NO_TIMER)
  edit(a, 'two')
  await until(() => b.toJSON().rows?.[0]?.votes === 2)
  expect(bridgeOf(b).repairer.isDue).toBe(false)
  restore(a)
  await until(() => bridgeOf(b).repairer.isDue)
  await expectWords([a, b], 'one', 'two')
  expect(roundsOf(b)).toBe(0)
})

// Integration test: many key exchanges.
import {
  Doc,
  defineMigration,
  defineSchema,
  type Fields,
  HybridClock,
  list,
  lww,
  orMap,
  readChangeRecord,
  struct,
} from '@joinery/core'
import { describe, expect, it, onTestFinished } from 'vitest'
import { keepFormat1 } from '../../../core/test/migrations/format-1.ts'
import { carrierSchema, ENVELOPES, FILES, KEYS, piecesOf, SALTS } from '../../src/encrypted/content/carrier.ts'
import { sealPart } from '../../src/encrypted/document/outbox.ts'
import { bridgeOf, compact, kindsOf, manual } from './carriers.ts'
import { bodyOf, converge, type Peer, startRoom, type } from './room.ts'
import { expectBody, ID, type Note, schema, until, write } from './support.ts'

async function show(from: Peer, to: Peer, word: string): Promise<void> {
  type(from.doc, word)
  expect(await from.showTo(to)).toEqual(['applied'])
  await expectBody(to.doc, bodyOf(from.doc))
}

const withCards = defineSchema({ ...schema.fields, cards: list(struct({ name: lww<string>() })) })

async function openCards({ browser: { tab } }: Peer) {
  await tab.doc.close()
  const doc = tab.client.open(ID, withCards)
  await doc.ready
  tab.doc = doc as unknown as Note
  return doc
}

it('saves interleaved edits unchanged when both authors return', async () => {
  const { ann, ben, witness } = await startRoom()
  await ben.browser.setOnline(false)
  for (let i = 0; i < 3; i += 1) {
    await show(ann, ben, 'a')
    await show(ben, ann, 'b')
  }
  await ben.browser.restart()
  expect(await converge(witness, ann.browser, ben.browser)).toBe('>ababab')
})

it('saves edits behind those of an author who has left, after a reload, and merges hers once', async () => {
  const { ann, ben, witness } = await startRoom(50)
  await ben.browser.setOnline(false)
  await show(ann, ben, 'A')
  await show(ben, ann, 'B')
  await show(ann, ben, 'C')
  await ben.browser.restart()
  expect(bodyOf(ben.doc)).toBe('>ABC')
  expect(await converge(witness, ben.browser)).toBe('>B')
  expect(await converge(witness, ann.browser, ben.browser)).toBe('>ABC')
})

it('shows and saves the first edit after a reload, which restates the removals of a compaction', async () => {
  const { ann, ben, witness } = await startRoom(undefined, { ...manual, looseEnvelopesMax: 2 })
  for (const word of 'bb') await write(ben.doc, word)
  await compact(ben.doc)
  await converge(witness, ann.browser, ben.browser)
  await ann.browser.setOnline(false)
  await ben.browser.restart()
  await converge(ben.browser)
  await show(ann, ben, 'A')
  await show(ben, ann, 'B')
  ben.giveUp()
  expect(await converge(witness, ben.browser)).toBe('>bbB')
})

it('saves and counts unsealed edits, and those made during the removal', async () => {
  const { ann, ben, witness } = await startRoom(undefined, { ...manual, envelopeMsMin: 600_000 })
  await ben.browser.setOnline(false)
  await show(ann, ben, 'A')
  expect(ben.doc.status.pending).toBe(0)
  ben.doc.change(({ title }) => title.set('his'))
  await ben.doc.durable()
  ben.giveUp()
  for (let i = 0; i < 30; i += 1) await Promise.resolve(type(ben.doc, 'b'))
  await ben.doc.durable()
  expect(ben.doc.status).toMatchObject({ pending: 2, refused: 0 })
  expect(await converge(witness, ben.browser)).toBe(`>${'b'.repeat(30)}`)
  expect(witness.tab.doc.toJSON().title).toBe('his')
})

it('removes a refused change, and saves the edits behind it without its content', async () => {
  const { ann, ben, witness, world } = await startRoom()
  const [hers, his] = [await openCards(ann), await openCards(ben)]
  hers.change(({ cards }) => cards.create().name.set('hers'))
  await show(ann, ben, 'A')
  his.change(({ cards }) => cards.at(0)?.name.set('renamed'))
  await show(ben, ann, 'B')
  await world.grant('ann', 'reader')
  await ann.browser.setOnline(true)
  await until(() => hers.status.refused > 0)
  expect(bodyOf(ann.doc)).toBe('>A')
  ben.port.withdraw(ann.withdrawn)
  await his.saved()
  await hers.refused.discard('all')
  expect(await converge(witness, ann.browser, ben.browser)).toBe('>B')
  await ben.browser.restart()
  expect(ben.doc.refused.list).toEqual([])
  expect(Buffer.from((await openCards(ben)).snapshot()).includes('hers')).toBe(false)
})

/** A carrier as a program sees it that knows all types. */
const fullSchema = defineSchema({ ...carrierSchema.fields, [ENVELOPES]: orMap(), [SALTS]: orMap(), [FILES]: orMap() })
type FullCarrier = Fields<typeof fullSchema.fields>

/** Returns a change with the dots of the next one of the peer's carrier. */
function nextChange({ doc }: Peer, mutate: (root: FullCarrier) => void) {
  const carrier = bridgeOf(doc).carrier.doc
  const actor = { id: carrier.actor.id, clock: new HybridClock(Date.now) }
  return readChangeRecord(Doc.load(carrier.snapshot(), { actor, schema: fullSchema }).change(mutate) ?? expect.fail())
}

it('keeps edits if the server contradicts a change while the page is loading', async () => {
  const { ann, ben, witness } = await startRoom()
  await ben.browser.setOnline(false)
  const { plaintext, outbox } = bridgeOf(ann.doc)
  const copy = Doc.load(plaintext.doc.snapshot(), { actor: plaintext.doc.actor, schema })
  const records = [readChangeRecord(copy.change(({ body }) => body.append('draft')) ?? expect.fail())]
  const [piece = expect.fail()] = piecesOf(sealPart(outbox.sealer ?? expect.fail(), { kind: 'changes', records }))
  ben.port.offer(nextChange(ann, (root) => root[ENVELOPES].setLww(...piece)))
  await expectBody(ben.doc, '>draft')
  type(ben.doc, 'B')
  await ben.browser.close()
  type(ann.doc, 'final')
  await converge(witness, ann.browser)
  ben.browser.line.restore()
  await ben.browser.restart()
  expect(await converge(witness, ann.browser, ben.browser)).toMatch(/^>(Bfinal|finalB)$/)
})

it('takes only new envelopes with edits', async () => {
  const { ann, ben } = await startRoom()
  const { inbox, outbox, compactor } = bridgeOf(ann.doc)
  const { id } = inbox.accepted[0] ?? expect.fail()
  const [snapshot = expect.fail()] = piecesOf(
    sealPart(outbox.sealer ?? expect.fail(), compactor.snapshot() ?? expect.fail()),
  )
  const others: ((root: FullCarrier) => void)[] = [
    (root) => root[KEYS].setLww('entry', 'text'),
    (root) => root[ENVELOPES].remove(id),
    (root) => root[ENVELOPES].setLww(id, 'other'),
    (root) => root[ENVELOPES].setLww(`${id}.1`, 'more'),
    (root) => root[ENVELOPES].setLww(...snapshot),
    (root) => root[ENVELOPES].open(id, list<string>()).push('nested'),
    (root) => root[SALTS].clear(),
  ]
  expect(others.map((mutate) => ben.port.offer(nextChange(ann, mutate)))).toEqual(others.map(() => 'rejected'))
  ann.doc.change(({ body }) => body.append('x'.repeat(800_000)))
  expect(await ann.showTo(ben)).toEqual(['applied', 'applied'])
  expect(ben.doc.root.body.length).toBe(800_001)
  const files = nextChange(ann, (root) => root[FILES].set('a', true).set('b', true))
  expect(ben.port.offer(files)).toBe('applied')
})

it('saves the edits of two tabs, including what was not written yet', async () => {
  const { ann, ben, witness } = await startRoom()
  const { doc: firstTab, port } = ben
  await ben.browser.toggleTab()
  await show(ann, ben, 'A')
  await expectBody(firstTab, '>A')
  type(firstTab, '1')
  await expectBody(ben.doc, '>A1')
  type(ben.doc, '2')
  await ben.doc.durable()
  const end = firstTab.subscribe(({ origin }) => {
    if (origin !== 'reset') return
    end()
    type(ben.doc, '3')
    bridgeOf(ben.doc).outbox.flush()
  })
  ben.giveUp(port)
  await expectBody(ben.doc, '>123')
  expect(await converge(witness, ben.browser)).toBe('>123')
  expect(await converge(witness, ann.browser, ben.browser)).toBe('>A123')
  expect(ben.doc.refused.list).toEqual([])
})

describe.each(['first', 'second'])('provisional content in a %s tab', (role) => {
  async function start() {
    const room = await startRoom(undefined, { ...manual, looseEnvelopesMax: 2 })
    const firstTab = room.ben.doc
    if (role === 'second') await room.ben.browser.toggleTab()
    await converge(room.witness, room.ben.browser)
    await show(room.ann, room.ben, 'A')
    return { ...room, firstTab }
  }

  it('is not compacted', async () => {
    const { ben, witness, firstTab } = await start()
    for (const word of 'ww') await write(witness.tab.doc, word)
    await until(() => bodyOf(ben.doc).length === 4)
    const before = kindsOf(ben.doc)
    await bridgeOf(ben.doc).compact()
    await bridgeOf(ben.doc).read()
    expect(kindsOf(ben.doc)).toEqual(before)
    ben.giveUp()
    expect(await converge(witness, ben.browser)).toBe('>ww')
    await compact(firstTab)
    expect(kindsOf(firstTab)).toContain('pack')
  })

  it('does not get into the snapshot for a new key', async () => {
    const { ben, witness } = await start()
    await witness.tab.sharing.remove('user:ann')
    await until(() => ben.browser.tab.sharing.status.members.length === 2)
    await bridgeOf(ben.doc).compact()
    const { inbox } = bridgeOf(ben.doc)
    expect([...inbox.unsent].map((id) => inbox.envelopes.get(id)?.part?.kind)).not.toContain('snapshot')
    type(ben.doc, 'B')
    await ben.doc.durable()
    ben.giveUp()
    expect(await converge(witness, ben.browser)).toBe('>B')
  })

  it.each(['lost', 'stored'])('is migrated only once it is known to be %s', async (fate) => {
    const { ann, ben, witness } = await start()
    onTestFinished(() => void Reflect.deleteProperty(schema, 'migrations'))
    defineMigration({ name: 'copy', from: schema, to: schema }, (root, old) => root.title.set(`${old.body}`))
    ben.browser.tab.client.open(ID, schema)
    await until(() => bridgeOf(ben.doc).carrier.pending > 0)
    if (fate === 'lost') ben.giveUp()
    else await ann.browser.setOnline(true)
    await expect.poll(() => witness.tab.doc.toJSON().title).toBe(fate === 'lost' ? '>' : '>A')
    await converge(witness, ben.browser)
    expect(ben.doc.refused.list).toEqual([])
  })
})

it('does not repair a restored record with a provisional edit', async () => {
  keepFormat1()
  const { ann, ben } = await startRoom()
  const [hers, earlier] = [await openCards(ann), await openCards(ben)]
  earlier.change(({ cards }) => cards.create().name.set('old'))
  await converge(ann.browser, ben.browser)
  await ann.browser.setOnline(false)
  earlier.undo.group(() => earlier.change(({ cards }) => cards.delete(0)))
  earlier.undo.undo()
  await earlier.saved()
  const his = await openCards(ben)
  await converge(ben.browser)
  hers.change(({ cards }) => cards.at(0)?.name.set('new'))
  await ann.showTo(ben)
  const repair = bridgeOf(ben.doc).compact()
  await until(() => bridgeOf(ben.doc).carrier.pending > 0)
  ben.giveUp()
  await repair
  await converge(ben.browser)
  await compact(ben.doc)
  expect(his.toJSON().cards).toEqual([{ name: 'old' }])
  await converge(ann.browser, ben.browser)
  await compact(ben.doc)
  await expect.poll(() => his.toJSON().cards).toEqual([{ name: 'new' }])
})

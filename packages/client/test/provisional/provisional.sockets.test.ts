import { Doc, HybridClock, isSnapshot, readChangeRecord } from '@joinery/core'
import { afterEach, expect, it, vi } from 'vitest'
import { Ledger } from '../../src/provisional/ledger.ts'
import { addSource } from '../../src/provisional/sources.ts'
import { until } from '../live/support.ts'
import { converge, type Device, room, schema } from './room.ts'

const shortLog = { serviceLimits: { historyVersionsMin: 2, compactionMsMin: 1 } }
afterEach(() => void vi.restoreAllMocks())

async function vote({ doc, line }: Device, times: number): Promise<void> {
  line.restore()
  for (let i = 0; i < times; i += 1) {
    doc.change(({ votes }) => votes.increment())
    await doc.saved()
  }
}

/** Returns a change with the dots of the device's next one. */
function forged(device: Device, word: string, aheadMs = 0) {
  const id = [...device.port.version().entries()].find(([actor]) => actor.startsWith('anna'))?.[0] ?? expect.fail()
  const actor = { id, clock: new HybridClock(() => Date.now() + aheadMs) }
  const bytes = Doc.load(device.doc.snapshot(), { actor, schema }).change(({ body, title }) => {
    body.insert(body.length, word)
    title.set(word)
  })
  return readChangeRecord(bytes ?? expect.fail())
}

it('saves interleaved edits unchanged when both authors return, also after a reload', async () => {
  const { anna, ben, witness } = await room()
  for (let i = 0; i < 20; i += 1) {
    anna.type('a')
    await anna.showTo(ben)
    ben.type('b')
    await ben.showTo(anna)
  }
  await ben.reload()
  await converge(anna, ben, witness)
  expect(witness.text).toBe(`>${'ab'.repeat(20)}`)
  expect([anna.resets, ben.resets]).toEqual([0, 0])
})

it('does not count a provisional change as an unsent edit', async () => {
  const { anna, ben } = await room()
  anna.type('a')
  expect(await anna.showTo(ben)).toEqual(['applied'])
  await ben.doc.saved()
  expect([ben.text, ben.doc.status.pending]).toEqual(['>a', 0])
  await ben.doc.close()
  expect(await ben.client.unsent()).toEqual([])
  await ben.client.forget('notes')
})

it('saves edits behind those of an author who has left, and merges them once when she returns', async () => {
  const { anna, ben, witness } = await room({ waitMsMax: 50 })
  for (const [from, to, word] of [
    [anna, ben, 'A'],
    [ben, anna, 'B'],
    [anna, ben, 'C'],
  ] as const) {
    from.type(word)
    from.doc.change(({ votes }) => votes.increment())
    await from.showTo(to)
  }
  await ben.reload()
  expect(ben.text).toBe('>ABC')
  await converge(ben, witness)
  expect(witness.doc.toJSON()).toEqual({ body: '>B', votes: 1 })
  await converge(anna, ben, witness)
  expect(witness.doc.toJSON()).toEqual({ body: '>ABC', votes: 3 })
})

it.each(['', 'C'])('confirms a change that the server has stored behind a stand-in, followed by %j', async (more) => {
  const { anna, ben, witness } = await room()
  anna.type('A')
  await anna.showTo(ben)
  ben.type('B')
  await ben.showTo(anna)
  ben.type(more)
  const versions = [...anna.port.version().entries()]
  ben.port.withdraw(versions.map(([actor]) => ({ actor, counter: 1 })))
  await converge(ben, witness)
  await converge(anna, ben, witness)
  expect([anna.text, anna.resets]).toEqual([`>AB${more}`, 0])
})

it('removes a refused change, and keeps the edits behind it', async () => {
  const { anna, ben, witness } = await room({
    isOnline: true,
    policy: ({ action, principal }) => action !== 'write' || principal.node !== 'anna' || 'no',
  })
  anna.doc.change(({ cards }) => cards.create().name.set('hers'))
  anna.type('A')
  await anna.showTo(ben)
  ben.doc.change(({ cards }) => cards.at(0)?.name.set('renamed'))
  ben.type('B')
  await ben.showTo(anna)
  anna.line.restore()
  await until(() => anna.doc.status.refused > 0, 'refused')
  expect(anna.doc.status.refused).toBe(2)
  ben.port.withdraw(anna.withdrawn)
  await ben.doc.saved()
  await anna.doc.refused.discard('all')
  await converge(anna, ben, witness)
  expect(witness.doc.toJSON()).toEqual({ body: '>B', cards: [] })
  expect(Buffer.from(witness.doc.snapshot()).includes('hers')).toBe(false)
  await ben.reload()
  expect(ben.doc.refused.list).toEqual([])
})

it('lists no stand-in among refused edits, and saves the edits in other fields once the first is discarded', async () => {
  const { anna, ben, witness } = await room({
    waitMsMax: 50,
    policy: (request) =>
      request.action !== 'write' || !request.fields.includes('cards') || request.principal.node === 'anna' || 'no',
  })
  anna.doc.change(({ cards, body }) => [cards.create(), body.append('AA')])
  await anna.showTo(ben)
  ben.doc.change(({ cards }) => cards.create())
  ben.doc.change(({ body }) => body.insert(2, 'B'))
  ben.line.restore()
  await expect.poll(() => ben.doc.refused.list.map(({ code }) => code)).toEqual(['permission_denied', 'behind'])
  expect(ben.doc.status.refused).toBe(2)
  await ben.doc.refused.discard()
  await converge(ben, witness)
  await converge(anna, ben, witness)
  expect([witness.text, witness.doc.root.cards.length]).toEqual(['>ABA', 1])
})

it.each([0, 20])('replaces a change whose dots the server has with other content, %i changes later', async (later) => {
  const { anna, ben, witness } = await room(later > 0 ? shortLog : {})
  anna.type('a')
  await anna.showTo(ben)
  expect(ben.port.offer(forged(anna, 'lie'))).toBe('applied')
  ben.type('B')
  const admits = vi.spyOn(Ledger.prototype, 'admits')
  anna.type('truth')
  await vote(anna, later)
  await converge(anna, witness)
  await converge(anna, ben, witness)
  expect(ben.text).toContain('B')
  expect(ben.text.replace(/ ?B ?/, '')).toBe('>atruth')
  expect(admits.mock.calls.some(([update]) => isSnapshot(update))).toBe(later > 0)
})

it('confirms changes without a reset after a long absence', async () => {
  const { anna, ben, witness } = await room(shortLog)
  anna.type('A')
  await anna.showTo(ben)
  ben.type('B')
  const admits = vi.spyOn(Ledger.prototype, 'admits')
  await vote(anna, 20)
  await converge(anna, witness)
  await converge(anna, ben, witness)
  expect([witness.text, ben.resets]).toEqual(['>AB', 0])
  expect(admits.mock.calls.some(([update]) => isSnapshot(update))).toBe(true)
})

it('keeps a change while the connection is silently dead', async () => {
  const { anna, ben, witness } = await room({ waitMsMax: 50, isOnline: true })
  ben.line.silence()
  anna.type('A')
  await anna.showTo(ben)
  await until(() => ben.doc.status.connection !== 'live', 'the deadline')
  await converge(anna, witness)
  expect([ben.text, ben.resets]).toEqual(['>A', 0])
})

it('passes on own changes that the server stored but did not deliver', async () => {
  const { anna, ben } = await room({ isOnline: true })
  ben.type('1')
  await ben.doc.saved()
  await ben.disconnect()
  ben.type('2')
  await ben.showTo(anna)
  expect(anna.text).toBe('>12')
})

it('rejects a change from the future', async () => {
  const { anna, ben } = await room()
  anna.type('a')
  await anna.showTo(ben)
  expect(ben.port.offer(forged(anna, 'soon', 3_600_000))).toBe('rejected')
  expect(ben.text).toBe('>a')
})

it('refuses a source while a document is open', async () => {
  const { anna } = await room()
  expect(() => addSource(anna.client, () => ({}))).toThrow('before opening documents')
})

/** The short form of pushed changes: restored byte for byte, or not at all. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { actorId, Doc, defineSchema, HybridClock, lww, pnCounter, Reader, replicaId, text } from '@joinery/core'
import { hashKey, MessageCodec } from '@joinery/sync/replication'
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { decodeMessage } from '../../src/replication/messages/codec.ts'
import type { ChangesMessage, EngineMessage, ShortChangesMessage } from '../../src/replication/messages/messages.ts'
import { ShortChanges } from '../../src/replication/messages/short-changes.ts'

const schema = defineSchema({ notes: text(), title: lww<string>(), votes: pnCounter() })
const codec = new MessageCodec()
const runs = process.env.JOINERY_SOAK ? 1_000 : 30

const newShortChanges = () => new ShortChanges(hashKey(new Uint8Array(16)))

function openDoc(name: string, random: SeededRandom) {
  let nowMs = 1_767_225_600_000
  const clock = new HybridClock(() => {
    nowMs += random.below(500)
    return nowMs
  })
  return new Doc({ schema, incarnation: '1', actor: { id: actorId(replicaId(name), new Uint8Array(12)), clock } })
}

function changeAtRandom(doc: ReturnType<typeof openDoc>, random: SeededRandom): Uint8Array {
  const note = [undefined, { signature: new Uint8Array(4 * random.below(2)) }, { message: 'why' }][random.below(3)]
  const change = doc.change(({ notes, title, votes }) => {
    const kind = random.below(6)
    if (kind === 0) title.set('x'.repeat(random.below(100)))
    else if (kind === 1) votes.increment()
    else notes.insert(random.below(notes.length + 1), 'a'.repeat(1 + random.below(2)))
  }, note)
  return (change as Uint8Array).slice()
}

/** What some authors push, who write to two documents and see some of what the others write. */
function pushesOf(random: SeededRandom, count: number): ChangesMessage[] {
  const documents = ['minutes', 'größe'].map((document) => {
    const authors = ['anna', 'ben'].map((name) => openDoc(name, random))
    return { document, authors, changes: [] as Uint8Array[] }
  })
  return Array.from({ length: count }, (_, push) => {
    const lives = random.some(documents, 2, 3).map(({ document, authors, changes }) => {
      const parts = Array.from({ length: 1 + random.below(3) }, () => {
        const doc = authors[random.below(authors.length)] as ReturnType<typeof openDoc>
        if (random.below(3) === 0) for (const change of changes) doc.apply(change)
        const change = changeAtRandom(doc, random)
        changes.push(change)
        return change
      })
      return { document, incarnation: '1', ended: false, parts }
    })
    const [hops, told, foreign] = [random.below(9), [random.below(65_536)], random.below(2) === 1]
    return { kind: 'changes', push, hops, cause: 'live', told, foreign, more: false, lives }
  })
}

function pushOf(document: string, part: Uint8Array): ChangesMessage {
  const lives = [{ document, incarnation: '1', ended: false, parts: [part] }]
  return { kind: 'changes', push: 1, hops: 0, cause: 'live', told: [], foreign: false, more: false, lives }
}

/** The message after its way over the network. */
function sent<M extends EngineMessage>(message: M): M {
  return decodeMessage(codec.encode(message)) as M
}

function hexOf(message: EngineMessage | undefined): string | undefined {
  return message && Buffer.from(codec.encode(message)).toString('hex')
}

describe('short changes', () => {
  test('are restored byte for byte, or requested whole, whatever is lost, repeated and reordered', () => {
    const counts = { restored: 0, requested: 0 }
    for (let seed = 0; seed < runs; seed += 1) {
      const random = seededRandom(seed)
      const [sender, receiver] = [newShortChanges(), newShortChanges()]
      const messages = pushesOf(random, 40).map((push) => ({ push, message: sender.shorten(push) ?? push }))
      const repeated = random.some(messages, 1, 4)
      const late = random.some(messages, 1, 8)
      for (const { push, message } of [...messages.filter((each) => !late.includes(each)), ...late, ...repeated]) {
        if (random.below(20) === 0) continue
        const restored = message.kind === 'changes' ? undefined : receiver.restore(sent(message))
        if (restored === undefined) receiver.learn(sent(push).lives)
        else expect(hexOf(restored), `seed ${seed}`).toBe(hexOf(push))
        if (message.kind !== 'changes') counts[restored === undefined ? 'requested' : 'restored'] += 1
      }
    }
    expect(counts.restored).toBeGreaterThan(10 * runs)
    expect(counts.requested).toBeGreaterThan(0)
  })

  test('have twelve bytes for a typed character, as in the documentation', () => {
    let nowMs = 1_767_225_600_000
    const actor = { id: actorId(replicaId('node-1'), new Uint8Array(12)), clock: new HybridClock(() => nowMs) }
    const doc = new Doc({ schema, incarnation: '1', actor })
    const sender = newShortChanges()
    let short: ShortChangesMessage | undefined
    for (const typed of [...'x'.repeat(98), 'a', 'b']) {
      const note = { signature: new Uint8Array(0) }
      const part = doc.change(({ notes }) => notes.insert(notes.length, typed), note) as Uint8Array
      short = sender.shorten(pushOf('minutes', part.slice()))
      nowMs += 200
    }
    expect(Buffer.from(short?.changes ?? []).toString('hex')).toBe('0b00a1a53c94c09a0c030c62')
  })

  test('that exist in two documents are not taken for each other', () => {
    const doc = openDoc('node-1', seededRandom(1))
    const newChange = () => (doc.change(({ votes }) => votes.increment()) as Uint8Array).slice()
    const [first, second] = [newChange(), newChange()]
    const [sender, receiver] = [newShortChanges(), newShortChanges()]
    for (const document of ['a', 'b']) sender.learn(pushOf(document, first).lives)
    for (const document of ['b', 'a']) receiver.learn(pushOf(document, first).lives)
    const documents = ['a', 'b'].map((document) => {
      const short = sender.shorten(pushOf(document, second))
      return short && receiver.restore(sent(short))?.lives[0]?.document
    })
    expect(documents, 'the other one is requested whole').toEqual([undefined, 'b'])
  })

  test('have the bytes that earlier builds wrote', () => {
    const path = new URL('golden/short-changes.json', import.meta.url)
    if (!existsSync(path)) {
      const sender = newShortChanges()
      const vectors = pushesOf(seededRandom(3), 24).map((push) => ({
        whole: hexOf(push),
        short: hexOf(sender.shorten(push)),
      }))
      writeFileSync(path, `${JSON.stringify(vectors, null, 2)}\n`)
    }
    const vectors = JSON.parse(readFileSync(path, 'utf8')) as { whole: string; short?: string }[]
    const read = (hex: string): EngineMessage => decodeMessage(Uint8Array.from(Buffer.from(hex, 'hex')))
    const [sender, receiver] = [newShortChanges(), newShortChanges()]
    for (const { whole, short } of vectors) {
      const push = read(whole) as Push
      expect(hexOf(sender.shorten(push))).toBe(short)
      if (short === undefined) receiver.learn(push.lives)
      else expect(hexOf(receiver.restore(read(short) as ShortChangesMessage))).toBe(whole)
    }
    expect(vectors.filter(({ short }) => short !== undefined).length).toBeGreaterThan(10)
  })

  test('that were damaged are refused, requested whole, or restored as they were', () => {
    const random = seededRandom(5)
    const [sender, receiver] = [newShortChanges(), newShortChanges()]
    const outcomes = { refused: 0, requested: 0, restored: 0 }
    for (const push of pushesOf(random, 60)) {
      const short = sender.shorten(push)
      for (let left = 200; short !== undefined && !hasWhole(short) && left > 0; left -= 1) {
        const changes = short.changes.slice(0, random.below(8) === 0 ? random.below(short.changes.length) : undefined)
        for (let bytes = random.below(3); bytes > 0; bytes -= 1)
          changes[random.below(changes.length)] = random.below(256)
        const outcome = restored(receiver, { ...short, changes })
        if (outcome === 'refused' || outcome === undefined) outcomes[outcome ?? 'requested'] += 1
        else {
          expect(hexOf(outcome)).toBe(hexOf(push))
          outcomes.restored += 1
        }
      }
      expect(hexOf((short && receiver.restore(short)) ?? push), 'none of that was learned').toBe(hexOf(push))
      receiver.learn(push.lives)
    }
    for (const count of Object.values(outcomes)) expect(count).toBeGreaterThan(100)
  })
})

/** Whether some changes in a push refer to nothing. Damage to them is found by the document. */
function hasWhole({ changes }: ShortChangesMessage): boolean {
  const reader = new Reader(changes)
  while (reader.remaining > 0) if (reader.view(reader.varint())[0] === 1) return true
  return false
}

function restored(receiver: ShortChanges, message: ShortChangesMessage): EngineMessage | 'refused' | undefined {
  try {
    return receiver.restore(message)
  } catch (error) {
    expect(error).toMatchObject({ code: 'REPLICATION_MALFORMED' })
    return 'refused'
  }
}

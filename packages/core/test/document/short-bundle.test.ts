import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import {
  Doc,
  defineSchema,
  encodeBundle,
  limits,
  lww,
  pnCounter,
  type ShortBundle,
  ShortBundleReader,
  ShortBundleWriter,
  text,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { changeAtRandom, openDoc } from '../fuzz/documents.ts'
import { fuzz, hex, refusal } from '../fuzz/harness.ts'
import { type Random, seeded } from '../fuzz/random.ts'

/** Changes of some authors in the order in which a server stores them. Each knows a part of the others'. */
function changesOf(random: Random, authors: number, count: number): Uint8Array[] {
  const docs = Array.from({ length: authors }, (_, i) => openDoc(`author-${i}`))
  const changes: Uint8Array[] = []
  const reached = docs.map(() => 0)
  while (changes.length < count) {
    const at = random.int(authors)
    const doc = docs[at]!
    if (random.chance(0.4)) {
      const to = reached[at]! + random.int(changes.length - reached[at]! + 1)
      for (const change of changes.slice(reached[at], to)) doc.apply(change)
      reached[at] = to
    }
    const noted = random.chance(0.1) ? { message: 'noted' } : undefined
    const change = noted === undefined ? changeAtRandom(doc, random) : doc.change(({ title }) => title.set('x'), noted)
    if (change !== undefined) changes.push(change)
  }
  return changes
}

/** Bundles of a few changes, as they go through one channel. */
function shorten(changes: readonly Uint8Array[], random: Random): { short: ShortBundle; from: number; to: number }[] {
  const writer = new ShortBundleWriter()
  const sent = []
  for (let from = 0; from < changes.length;) {
    const to = Math.min(changes.length, from + 1 + random.int(4))
    sent.push({ short: writer.write(changes.slice(from, to), from), from, to })
    from = to
  }
  return sent
}

const runs = process.env.JOINERY_SOAK ? 2_000 : 30

describe('short bundles', () => {
  it('are restored byte for byte, whatever the types, authors and notes', () => {
    for (let seed = 0; seed < runs; seed += 1) {
      const random = seeded(seed)
      const changes = changesOf(random, 1 + random.int(4), 60)
      const reader = new ShortBundleReader()
      for (const { short, from, to } of shorten(changes, random)) {
        expect(hex(reader.read(short.bytes, to)), `seed ${seed}`).toBe(hex(encodeBundle(changes.slice(from, to))))
      }
    }
  })

  it('say from where on a reader must have listened', () => {
    for (let seed = 0; seed < runs; seed += 1) {
      const random = seeded(seed)
      const changes = changesOf(random, 2, 40)
      const sent = shorten(changes, random)
      const begins = 1 + random.int(sent.length - 1)
      const listensFrom = sent[begins]!.from
      const reader = new ShortBundleReader()
      for (const { short, from, to } of sent.slice(begins)) {
        const bundle = encodeBundle(changes.slice(from, to))
        const isEnough = short.needs >= listensFrom
        // What it cannot restore reaches it as a bundle that refers to nothing.
        const bytes = isEnough ? short.bytes : new ShortBundleWriter().write(changes.slice(from, to), from).bytes
        if (!isEnough)
          expect(refusal(() => new ShortBundleReader().read(short.bytes, to))?.code).toBe('CORE_DECODE_INVALID')
        expect(hex(reader.read(bytes, to)), `seed ${seed}`).toBe(hex(bundle))
      }
    }
  })

  it('have ten bytes for a typed character, and few for a counter or a value', () => {
    const schema = defineSchema({ body: text(), visits: pnCounter(), title: lww<string>() })
    const incarnation = '5b5ad1e2-6d4c-4a8e-9c53-0c8b4f3f8a11'
    const doc = new Doc({ schema, incarnation, actor: testActor('phone-of-anna') })
    const writer = new ShortBundleWriter()
    let number = 0
    const sizeOf = (mutate: (root: typeof doc.root) => void) => {
      const { bytes } = writer.write([doc.change(mutate)!], number)
      number += 1
      return bytes.length
    }
    for (let i = 0; i < 300; i += 1) sizeOf(({ body }) => body.insert(i, 'a'))
    expect(sizeOf(({ body }) => body.insert(300, 'b'))).toBeLessThanOrEqual(10)
    for (const expected of [200, 12]) expect(sizeOf(({ visits }) => visits.increment())).toBeLessThanOrEqual(expected)
    for (const expected of [200, 12]) expect(sizeOf(({ title }) => title.set('on'))).toBeLessThanOrEqual(expected)
  })

  it('leave large bundles as they are, and refuse to grow larger than those', () => {
    const doc = openDoc('large')
    const writer = new ShortBundleWriter()
    writer.write([doc.change(({ notes }) => notes.insert(0, 'x'))], 0)
    const large = doc.change(({ notes }) => notes.insert(0, 'x'.repeat(limits.shortBundleBytesMax)))!
    const plain = writer.write([large], 1).bytes
    expect(hex(plain)).toBe(hex(encodeBundle([large])))
    expect(new ShortBundleReader().read(plain)).toBe(plain)
    const after = writer.write([doc.change(({ notes }) => notes.insert(0, 'x'))!], 2)
    expect(after.needs, 'it cannot be told from one that was not sent like this').toBe(2)
    const typed = Array.from({ length: 900 }, (_, i) => doc.change(({ plain }) => plain.insert(i, 'y'))!)
    const bytes = Buffer.concat([
      Buffer.from([0x16, 0x88, 0x07]),
      ...typed.map((change) =>
        Buffer.concat([Buffer.from([1, 128 | (change.length & 127), change.length >> 7]), change]),
      ),
    ])
    expect(refusal(() => new ShortBundleReader().read(bytes, 1_000))?.code).toBe('CORE_DECODE_INVALID')
  })

  it('have the bytes that earlier builds wrote', () => {
    const path = new URL('../golden/short-bundles.json', import.meta.url)
    if (!existsSync(path)) {
      const changes = changesOf(seeded(4), 2, 24)
      const vectors = shorten(changes, seeded(4)).map(({ short, from, to }) => ({
        changes: changes.slice(from, to).map(hex),
        short: hex(short.bytes),
      }))
      writeFileSync(path, `${JSON.stringify(vectors, null, 2)}\n`)
    }
    const vectors = JSON.parse(readFileSync(path, 'utf8')) as { changes: string[]; short: string }[]
    const writer = new ShortBundleWriter()
    const reader = new ShortBundleReader()
    for (const { changes, short } of vectors) {
      const bytes = changes.map((change) => Uint8Array.from(Buffer.from(change, 'hex')))
      expect(hex(writer.write(bytes).bytes)).toBe(short)
      expect(hex(reader.read(Uint8Array.from(Buffer.from(short, 'hex'))))).toBe(hex(encodeBundle(bytes)))
    }
    expect(vectors.length).toBeGreaterThan(5)
  })

  it('refuse damaged bytes', () => {
    const random = seeded(7)
    const changes = changesOf(random, 2, 30)
    const sent = shorten(changes, random)
    const last = sent.at(-1)!
    const { taken, refused } = fuzz(
      {
        name: 'short bundle',
        corpus: sent.slice(-8).map(({ short }) => short.bytes),
        open() {
          const reader = new ShortBundleReader()
          for (const { short, to } of sent.slice(0, -8)) reader.read(short.bytes, to)
          let restored = new Uint8Array(0)
          return {
            take: (bytes) => {
              restored = reader.read(bytes, last.to)
            },
            observe: () => '',
            check: () => expect(restored.length).toBeLessThanOrEqual(limits.shortBundleBytesMax),
          }
        },
      },
      7,
    )
    expect(taken).toBeGreaterThan(0)
    expect(refused).toBeGreaterThan(0)
  })
})

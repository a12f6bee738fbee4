import { describe, expect, it } from 'vitest'
import { type ChangeRecord, readChange, ShortBundleReader, ShortBundleWriter } from '../../src/index.ts'
import { changeAtRandom, openDoc } from '../fuzz/documents.ts'
import { hex } from '../fuzz/harness.ts'
import { type Random, seeded } from '../fuzz/random.ts'

/** The local records of three authors, in causal order. Some have dependencies, metadata or a large payload. */
function recordsOf(random: Random): ChangeRecord[] {
  const records: ChangeRecord[] = []
  const docs = ['ann', 'bob', 'cy'].map((name) => openDoc(name))
  for (const doc of docs) doc.subscribe(({ origin, record }) => origin === 'local' && records.push(record!))
  while (records.length < 50) {
    const doc = docs[random.int(docs.length)]!
    if (random.chance(0.3)) doc.applyAll(records)
    if (random.chance(0.1)) doc.transact(({ title }) => title.set('x'), { message: 'noted' })
    else if (random.chance(0.15)) doc.transact(({ title }) => title.set('x'.repeat(random.int(6_000))))
    else changeAtRandom(doc, random)
  }
  return records
}

const seeds = Array.from({ length: process.env.JOINERY_SOAK ? 1_000 : 15 }, (_, seed) => seed)

describe.each(seeds)('the records of history %i', (seed) => {
  it('equal the result of parsing their bytes, at the writer and after a short bundle', () => {
    const random = seeded(seed)
    const records = recordsOf(random)
    const [writer, ofBytes, reader] = [new ShortBundleWriter(), new ShortBundleWriter(), new ShortBundleReader()]
    while (records.length > 0) {
      const sent = records.splice(0, 1 + random.int(4))
      const changes = sent.map(({ bytes }) => bytes)
      const { bytes } = writer.write(sent)
      expect(hex(bytes)).toBe(hex(ofBytes.write(changes).bytes))
      expect(sent).toEqual(changes.map(readChange))
      expect(reader.readRecords(bytes)).toEqual(sent)
    }
  })

  it('have the effect of their bytes in any order, even if their buffers are reused afterwards', () => {
    const random = seeded(seed)
    const records = recordsOf(random)
    const [doc, model] = [openDoc('reader'), openDoc('model')]
    const [events, expected]: [unknown[], unknown[]] = [[], []]
    doc.subscribe((event) => events.push(event))
    model.subscribe((event) => expected.push(event))
    while (records.length > 0) {
      const batch = records.splice(random.chance(0.2) ? random.int(records.length) : 0, 1 + random.int(4))
      const applied = batch.flatMap(({ bytes }) => model.apply(bytes).applied)
      const copies = batch.map(({ bytes }) => readChange(Buffer.from(bytes)))
      const result = doc.applyAll(copies)
      for (const { bytes } of copies.splice(0)) bytes.fill(0)
      expect(result.applied).toEqual(applied)
    }
    expect(events).toEqual(expected)
    expect(hex(doc.snapshot())).toBe(hex(model.snapshot()))
  })
})

describe('records', () => {
  it('are applied atomically', () => {
    const [author, doc] = [openDoc('ann'), openDoc('bob')]
    const [first, second] = ['a', 'b'].map((value) => author.transact(({ title }) => title.set(value))!)
    expect(() => doc.applyAll([first!, readChange(second!.bytes.subarray(0, -1))])).toThrow(/byte/)
    expect(doc.version().size).toBe(0)
    expect(doc.applyAll([first!, second!]).applied).toEqual([first!.header, second!.header])
  })

  it('are not returned for an empty change', () => {
    const doc = openDoc('ann')
    expect(doc.transact(() => {})).toBeUndefined()
  })

  it('are read from the plain bundle that carries a large change', () => {
    const record = openDoc('ann').transact(({ title }) => title.set('x'.repeat(70_000)))!
    expect(new ShortBundleReader().readRecords(new ShortBundleWriter().write([record]).bytes)).toEqual([record])
  })
})

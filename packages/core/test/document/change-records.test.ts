import { describe, expect, it } from 'vitest'
import {
  applyRecords,
  type ChangeRecord,
  openChange,
  readChangeRecord,
  recordChange,
  ShortBundleReader,
  ShortBundleWriter,
} from '../../src/index.ts'
import { changeAtRandom, openDoc } from '../fuzz/documents.ts'
import { hex, refusal } from '../fuzz/harness.ts'
import { type Random, seeded } from '../fuzz/random.ts'

/** The local records of three authors, in causal order. Some have dependencies, metadata or a large payload. */
function recordsOf(random: Random): ChangeRecord[] {
  const records: ChangeRecord[] = []
  const docs = ['ann', 'bob', 'cy'].map((name) => openDoc(name))
  for (const doc of docs) doc.subscribe(({ origin, record }) => origin === 'local' && records.push(record!))
  while (records.length < 50) {
    const doc = docs[random.int(docs.length)]!
    if (random.chance(0.3)) applyRecords(doc, records)
    if (random.chance(0.1)) recordChange(doc, ({ title }) => title.set('x'), { message: 'noted' })
    else if (random.chance(0.15)) recordChange(doc, ({ title }) => title.set('x'.repeat(random.int(6_000))))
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
      expect(sent).toEqual(changes.map(readChangeRecord))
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
      const copies = batch.map(({ bytes }) => readChangeRecord(Buffer.from(bytes)))
      const result = applyRecords(doc, copies)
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
    const [first, second] = ['a', 'b'].map((value) => recordChange(author, ({ title }) => title.set(value))!)
    expect(() => applyRecords(doc, [first!, readChangeRecord(second!.bytes.subarray(0, -1))])).toThrow(/byte/)
    expect(doc.version().size).toBe(0)
    const result = applyRecords(doc, [first!, second!])
    doc.compact()
    doc.change(({ title }) => title.set('c'))
    expect(result.applied).toEqual([first!.header, second!.header])
  })

  it('add nothing to serialized events or to the result of `openChange`', () => {
    const doc = openDoc('ann')
    const keys: string[] = []
    doc.subscribe((event) => keys.push(...Object.keys(event)))
    const change = openChange(doc.change(({ title }) => title.set('x'))!)
    expect(keys).toEqual(['origin', 'header', 'bytes', 'patches'])
    expect(Object.keys(change)).toEqual(['bytes', 'header', 'actors', 'payloadAt', 'beginning'])
  })

  it('are not confused with an array of numbers', () => {
    expect(refusal(() => openDoc('ann').apply([1, 2] as unknown as Uint8Array))?.code).toBe('CORE_DECODE_TRUNCATED')
  })

  it('are not returned for an empty change', () => {
    const doc = openDoc('ann')
    expect(recordChange(doc, () => {})).toBeUndefined()
  })

  it('are read from the plain bundle that carries a large change', () => {
    const record = recordChange(openDoc('ann'), ({ title }) => title.set('x'.repeat(70_000)))!
    expect(new ShortBundleReader().readRecords(new ShortBundleWriter().write([record]).bytes)).toEqual([record])
  })
})

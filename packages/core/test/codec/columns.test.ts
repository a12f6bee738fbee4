import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { readTexts, writeTexts } from '../../src/codec/texts.ts'
import { readValues, writeValues } from '../../src/codec/values.ts'
import { type JsonValue, normalizeJson, Reader, Writer } from '../../src/index.ts'

const text = fc.string({ unit: fc.constantFrom('a', 'b', 'ä', '日', '😀', '\u0000'), maxLength: 70 })

describe('columns', () => {
  it('carry texts', async () => {
    await fc.assert(
      fc.property(fc.array(text), (texts) => {
        const writer = new Writer(1)
        writeTexts(writer, texts)
        const reader = new Reader(writer.finish())
        expect(readTexts(reader, texts.length, 1000)).toEqual(texts)
        reader.finish()
      }),
    )
  })

  it('carry JSON values of any kinds', async () => {
    const value = fc.oneof(fc.jsonValue(), text, fc.integer(), fc.constantFrom<JsonValue>(null, false, true, 0.5))
    await fc.assert(
      fc.property(fc.array(value), (given) => {
        const values = given.map((one) => normalizeJson(one as JsonValue))
        const writer = new Writer(1)
        writeValues(writer, values)
        const reader = new Reader(writer.finish())
        expect(readValues(reader, values.length)).toEqual(values)
        reader.finish()
      }),
    )
  })

  it.each(['toString', 'valueOf', 'toJSON', '__proto__'])(
    'carry objects that have a member %s beside numbers',
    (name) => {
      const values = [1, normalizeJson(JSON.parse(`{"${name}":1}`)), 2]
      const writer = new Writer(1)
      writeValues(writer, values)
      expect(JSON.stringify(readValues(new Reader(writer.finish()), 3))).toBe(JSON.stringify(values))
    },
  )
})

/** Skipping the plain values of a map ends where reading them does, whatever they are. */
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import * as JsonKind from '../../src/codec/json-kinds.ts'
import { Reader } from '../../src/codec/reader.ts'
import { Doc, defineSchema, type JsonValue, lww, orMap } from '../../src/index.ts'
import { skipWrites } from '../../src/kernel/registers/skip-writes.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

const schema = defineSchema({ maps: orMap(orMap(lww<JsonValue>())) })
const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: INCARNATION })

const key = fc.string({ unit: 'grapheme', maxLength: 3 })
const plain = fc.oneof(fc.constantFrom(null, true, false), fc.maxSafeInteger(), fc.jsonValue({ maxDepth: 3 }))
const stamp = fc.option(
  fc.record(
    { timeMicros: fc.constantFrom(1, 1_000_000, 2 ** 51, 2 ** 52), replica: fc.constantFrom('phone', 'desk') },
    { requiredKeys: [] },
  ),
  { nil: undefined },
)
const change = fc.record({
  author: fc.nat(2),
  writes: fc.array(fc.tuple(key, plain, stamp), { minLength: 1, maxLength: 6 }),
  removed: fc.array(fc.nat(10), { maxLength: 2 }),
})

test('a loaded map is skipped and read in step', async () => {
  await fc.assert(
    fc.property(fc.array(change, { minLength: 1, maxLength: 6 }), (changes) => {
      const docs = ['a', 'b', 'c'].map(open)
      for (const { author, writes, removed } of changes) {
        docs[author]?.change(({ maps }) => {
          const map = maps.open('map')
          for (const [name, value, at] of writes) map.setLww(name, value, at)
          for (const i of removed) map.remove(map.keys()[i] ?? '')
        })
      }
      const all = open('d')
      for (const doc of docs) if (doc.version().size > 0) all.apply(doc.snapshot())
      const load = () => Doc.load(all.snapshot(), { schema, actor: testActor('e') })
      expect(load().snapshot()).toEqual(all.snapshot())
      expect(JSON.stringify(load())).toBe(JSON.stringify(all))
      expect(load().root.maps.open('map').contested()).toEqual(all.root.maps.open('map').contested())
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})

test('values that take no bytes are not counted beyond the writes', () => {
  const twoKeys = [2, 0, 0, 1, 0, 1, 0, 0]
  const endless = [JsonKind.nil, 255, 255, 255, 255, 255, 255, 15]
  expect(() => skipWrites(new Reader(Uint8Array.of(...twoKeys, ...endless, 0)), 1000)).toThrow('out of range')
})

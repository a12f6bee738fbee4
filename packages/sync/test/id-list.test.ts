import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { IdList, type IdSource } from '../src/index.ts'

const made = {
  'ids that are given': (ids: string[]) => new IdList(ids),
  'a text': (ids: string[]) => new IdList(sourceOf(ids)),
}

/** What a text of the past offers. */
function sourceOf(given: readonly string[]): IdSource {
  const ids = [...given]
  return {
    length: ids.length,
    idAt: (position) => ids[position] as string,
    resolveCursor: (cursor) => Math.max(0, ids.indexOf(cursor.slice(1))),
  }
}

test.each(Object.entries(made))(
  'of %s: found by place and by id, whatever was inserted and taken out',
  async (_, listOf) => {
    const step = fc.tuple(fc.nat(3), fc.nat(9_999), fc.integer({ min: 1, max: 1_500 }))
    await fc.assert(
      fc.property(fc.nat(5_000), fc.array(step, { maxLength: 30 }), (count, steps) => {
        let next = 0
        const fresh = (size: number): string[] => Array.from({ length: size }, () => `${next++}`)
        const expected = fresh(count)
        const list = listOf(expected)
        for (const [kind, at, size] of steps) {
          const place = at % (expected.length + 1)
          if (kind === 0) {
            const made = fresh(size)
            list.insert(place, made)
            expected.splice(place, 0, ...made)
          } else if (kind === 1) expect(list.remove(place, size)).toEqual(expected.splice(place, size))
          else if (kind === 2 && place < expected.length) list.forget(expected.splice(place, 1)[0] as string)
          else {
            expect(list.at(place)).toBe(expected[place])
            expect(list.placeOf(`${at}`)).toBe(expected.includes(`${at}`) ? expected.indexOf(`${at}`) : undefined)
          }
        }
        expect([list.length, list.toArray()]).toEqual([expected.length, expected])
      }),
    )
  },
)

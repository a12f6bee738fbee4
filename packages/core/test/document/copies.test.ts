// Integration test: many random inputs.
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Copies } from '../../src/kernel/copies.ts'

test('each element leads to its latest copy', async () => {
  const stretch = fc.tuple(fc.nat(9_000), fc.nat(1_000_000), fc.integer({ min: 1, max: 5_000 }))
  await fc.assert(
    fc.property(fc.array(stretch, { maxLength: 30 }), (stretches) => {
      const [copies, expected] = [new Copies(), new Map<number, number>()]
      for (const [first, copy, count] of stretches) {
        copies.set(first, copy, count)
        for (let i = 0; i < count; i += 1) expected.set(first + i, copy + i)
      }
      for (let element = 0; element < 15_000; element += 7) expect(copies.get(element)).toBe(expected.get(element))
      expect(copies.runs().reduce((sum, { count }) => sum + count, 0)).toBe(expected.size)
    }),
  )
})

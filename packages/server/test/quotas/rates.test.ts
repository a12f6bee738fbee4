/** The rate of a tenant holds over any time, and nobody who keeps to it is refused. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Rates } from '../../src/features/quotas/rates.ts'

const rate = fc.oneof(fc.integer({ min: 1, max: 1_000 }), fc.constantFrom(0.25, 0.5))

test('no more than a second ahead, however requests come', async () => {
  const requests = fc.array(fc.record({ afterMs: fc.nat(3_000), operations: fc.integer({ min: 1, max: 50 }) }))
  await fc.assert(
    fc.property(rate, requests, (max, all) => {
      let nowMs = 0
      const rates = new Rates(() => nowMs)
      let [accepted, last] = [0, 0]
      for (const { afterMs, operations } of all) {
        nowMs += afterMs
        const { waitMs } = rates.spend('a', { operations, max })
        if (waitMs > 0) continue
        accepted += operations
        last = operations
      }
      // A request may be larger than what is left; the next ones wait for it.
      expect(accepted - last).toBeLessThanOrEqual(Math.max(1, max) + (max * nowMs) / 1000 + 1e-6)
    }),
  )
})

test('whoever waits as long as told is accepted', async () => {
  await fc.assert(
    fc.property(rate, fc.array(fc.integer({ min: 1, max: 20 }), { maxLength: 50 }), (max, sizes) => {
      let nowMs = 0
      const rates = new Rates(() => nowMs)
      for (const operations of sizes) {
        const { waitMs } = rates.spend('a', { operations, max })
        if (waitMs === 0) continue
        nowMs += waitMs
        // The longest wait that is told is a minute.
        if (waitMs < 60_000) expect(rates.spend('a', { operations, max }).waitMs).toBe(0)
      }
    }),
    // Credits add up to almost 1.
    { examples: [[19, [1, 14, 14, 3, 5, 1]]] },
  )
})

test('a rate of 0 accepts nothing', () => {
  let nowMs = 0
  const rates = new Rates(() => nowMs)
  for (; nowMs < 10_000; nowMs += 1_000) expect(rates.spend('a', { operations: 1, max: 0 }).waitMs).toBe(60_000)
})

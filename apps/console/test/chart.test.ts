/** Axes and lines of charts, and sizes that people type. */
import type { LoadPoint } from '@joinery/server'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { bytesIn } from '../src/server/formats.ts'
import { troublesOf } from '../src/server/troubles.tsx'
import { linePath, runsOf } from '../src/ui/chart/line-path.ts'
import { timeTicks, valueTicks } from '../src/ui/chart/scale.ts'

test('the value axis begins at 0, and is as long as it has to be', async () => {
  await fc.assert(
    fc.property(fc.double({ min: 1e-6, max: 1e12, noNaN: true }), (largest) => {
      const ticks = valueTicks(largest)
      const step = ticks[1] as number
      expect(ticks[0]).toBe(0)
      expect(ticks.at(-1)).toBeGreaterThanOrEqual(largest * (1 - 1e-6))
      expect(ticks.at(-1)).toBeLessThan(largest + step * (1 + 1e-6))
      expect(ticks.length).toBeLessThanOrEqual(5)
    }),
  )
  expect(valueTicks(0.86)).toEqual([0, 0.25, 0.5, 0.75, 1])
  expect(valueTicks(0)).toEqual([0, 1])
})

test('the time axis has round times within the chart, and not more than fit', async () => {
  const dayMs = 86_400_000
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 2e12 }), fc.integer({ min: 5_000, max: dayMs }), (fromMs, lengthMs) => {
      const { times, stepMs } = timeTicks(fromMs, fromMs + lengthMs, 6)
      expect(times.length).toBeLessThanOrEqual(7)
      for (const time of times) {
        expect(time).toBeGreaterThanOrEqual(fromMs)
        expect(time).toBeLessThanOrEqual(fromMs + lengthMs)
        expect((time - (times[0] as number)) % stepMs).toBe(0)
      }
    }),
  )
})

test('a line is interrupted where there is no value, and where points are missing', () => {
  const spots = [0, 1, 2, 3, 4, 9].map((x) => ({ x, y: x === 2 ? undefined : 5 }))
  const runs = runsOf(spots, 2)
  expect(runs.map((run) => run.map(({ x }) => x))).toEqual([[0, 1], [3, 4], [9]])
  expect(linePath(runs)).toBe('M0.0 5.0L1.0 5.0M3.0 5.0L4.0 5.0M9.0 5.0h1')
})

test.each([
  ['500', 500],
  ['500 MB', 5e8],
  ['1.5gib', 1.5 * 2 ** 30],
  ['20 GB ', 2e10],
  ['lots', Number.NaN],
  ['-1', Number.NaN],
  ['', Number.NaN],
])('"%s" is a size of %s', (text, bytes) => {
  expect(bytesIn(text)).toBe(bytes)
})

test('says what needs attention, with the limits of the alerts', () => {
  const calm: LoadPoint = {
    ...{ timeMs: 0, reads: 10, writes: 90, failed: 0, changes: 90, conflicts: 0.5, documentBytes: 0 },
    ...{
      latency: null,
      commits: { p50: 0.001, p95: 0.01, p99: 0.15 },
      convergence: { p50: 0.01, p95: 0.02, p99: 0.09 },
      heapBytes: 79,
      heapLimitBytes: 100,
    },
  }
  const troubles = (part: Partial<LoadPoint>, more: readonly LoadPoint[] = []): readonly boolean[] =>
    troublesOf({ nowMs: 1_000, points: [{ ...calm, ...part }, ...more] }).map(({ isCritical }) => isCritical)
  expect(troubles({})).toEqual([])
  expect(troubles({ convergence: { p50: 0.01, p95: 0.1, p99: 0.2 }, failed: 2, heapBytes: 90 })).toEqual([
    false,
    false,
    false,
  ])
  expect(troubles({ convergence: { p50: 0.01, p95: 2, p99: 3 }, failed: 6, heapBytes: 96 })).toEqual([true, true, true])
  const late = (p99: number): string =>
    troublesOf({ nowMs: 0, points: [{ ...calm, convergence: { p50: 0, p95: 0, p99 } }] })[0]?.text ?? ''
  expect([late(0.2), late(2)]).toEqual([expect.stringContaining('disk'), expect.stringContaining('processor')])
  // One late moment is none, and neither is what is over.
  expect(troubles({ convergence: { p50: 0.01, p95: 2, p99: 3 } }, [calm, calm])).toEqual([])
  expect(troublesOf({ nowMs: 400_000, points: [{ ...calm, heapBytes: 99 }] })).toEqual([])
})

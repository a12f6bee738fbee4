/** What the server remembers of its load. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Histogram } from '../../src/console/histogram.ts'
import { joinedLoad } from '../../src/console/joined-load.ts'
import { LoadRecorder } from '../../src/console/load-recorder.ts'
import { type LoadPoint, serverMetrics } from '../../src/index.ts'

const limits = { loadStepMs: 1_000, loadStepsMax: 6, loadPointsMax: 3 }

/** A recorder whose clock stands still between steps. */
function recorder() {
  let nowMs = 1_000_000
  const load = new LoadRecorder({ metrics: serverMetrics(), nowMs: () => nowMs, limits })
  const bytesByType = new Map([['text', 500]] as const)
  const endStep = (): void => {
    nowMs += limits.loadStepMs
    load.endStep({ resident: { documents: 1, bytes: 500, bytesByType: () => bytesByType } })
  }
  return { load, endStep }
}

test('a quantile is off by an eighth at most, also of several histograms together', async () => {
  const seconds = fc.array(fc.double({ min: 0.0011, max: 80, noNaN: true }), { minLength: 1, maxLength: 200 })
  await fc.assert(
    fc.property(seconds, seconds, fc.constantFrom(0.5, 0.95, 0.99), (some, more, part) => {
      const [one, other] = [new Histogram(), new Histogram()]
      for (const each of some) one.add(each)
      for (const each of more) other.add(each)
      one.join(other)
      const all = [...some, ...more].sort((a, b) => a - b)
      const exact = all[Math.ceil(part * all.length) - 1] as number
      const ratio = (one.quantile(part) as number) / exact
      expect(ratio).toBeGreaterThan(1 / 1.2501)
      expect(ratio).toBeLessThan(1.2501)
    }),
  )
  expect(new Histogram().quantile(0.5)).toBeUndefined()
})

test('counts operations and changes per second, for all documents and by type', () => {
  const { load, endStep } = recorder()
  const { metrics } = load
  metrics.operation('change', 'done', 0.02)
  metrics.operation('put', 'failed', 0.02)
  metrics.operation('read', 'done', 0.02)
  // Its wait is no latency.
  metrics.operation('poll', 'done', 25)
  metrics.stored('session', 4, 0.01, 'text')
  metrics.stored('http', 6, 0.01, 'doc')
  metrics.merged(2, 'text')
  metrics.sent(0.3, 'text')
  endStep()
  const { points, types } = load.read({ steps: 3 })
  expect(types).toEqual(['doc', 'text'])
  expect(points).toMatchObject([{ reads: 2, writes: 2, failed: 1, changes: 10, conflicts: 0.2, documentBytes: 500 }])
  expect(points[0]?.latency?.p99).toBeLessThan(0.03)
  expect(load.read({ steps: 3, type: 'text' }).points).toMatchObject([{ changes: 4, conflicts: 0.5 }])
  expect(load.read({ steps: 3, type: 'doc' }).points).toMatchObject([{ conflicts: 0, convergence: null }])
})

test('keeps a bounded number of steps, and adds them up for long times', async () => {
  const { load, endStep } = recorder()
  for (let i = 1; i <= 10; i += 1) {
    load.metrics.stored('http', i, 0.01, 'doc')
    endStep()
  }
  expect(load.read({ steps: 3 }).points.map(({ changes }) => changes)).toEqual([8, 9, 10])
  // The first and last interval may be covered in part.
  const { points } = load.read({ steps: 100 })
  expect(points.length).toBeLessThanOrEqual(limits.loadPointsMax + 1)
  expect(points[1]?.changes).toBe(7.5)
  // The metrics have counted the same.
  expect(await load.metrics.text()).toContain('joinery_changes_stored_total{door="http"} 55')
})

test('the load of several servers together is that of one server that does all of it', async () => {
  const [one, other, all] = [recorder(), recorder(), recorder()]
  const work = fc.tuple(fc.constantFrom('change', 'read'), fc.double({ min: 0.001, max: 9, noNaN: true }), fc.nat(9))
  await fc.assert(
    fc.property(fc.array(work), fc.array(work), (here, there) => {
      for (const [at, done] of [
        [one, here],
        [other, there],
        [all, [...here, ...there]],
      ] as const) {
        for (const [operation, seconds, changes] of done) {
          at.load.metrics.operation(operation as 'change', 'done', seconds)
          at.load.metrics.stored('session', changes, seconds, 'text')
          at.load.metrics.sent(seconds, 'text')
        }
        at.endStep()
      }
      const query = { steps: 1 }
      const joined = joinedLoad(one.load.load(query), [other.load.load(query)]).points
      const { heapBytes, heapLimitBytes, documentBytes, ...expected } = all.load.read(query).points[0] as LoadPoint
      expect(joined).toEqual([expect.objectContaining(expected)])
      expect(joined[0]?.documentBytes).toBe(2 * documentBytes)
    }),
  )
})

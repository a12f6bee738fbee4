import { expect, test } from 'vitest'
import { objectLimits } from '../../src/cloudflare/limit-overrides.ts'
import { CommitPace } from '../../src/documents/commit-pace.ts'

const intervalMs = objectLimits.serviceLimits!.commitIntervalMs!

/** A clock that jumps to the end of each wait. */
function start() {
  const clock = { nowMs: 0, waitedMs: 0 }
  const pace = new CommitPace(intervalMs, {
    nowMs: () => clock.nowMs,
    after(ms, task) {
      clock.nowMs += ms
      clock.waitedMs += ms
      task()
      return () => {}
    },
  })
  /** Makes an edit every `gapMs`, and returns the number of commits. */
  async function stream(edits: number, gapMs: number): Promise<number> {
    const beganMs = clock.nowMs
    const made = () => Math.min(edits, Math.floor((clock.nowMs - beganMs) / gapMs) + 1)
    let commits = 0
    for (let stored = 0; stored < edits; stored = made(), commits += 1) {
      clock.nowMs = Math.max(clock.nowMs, beganMs + Math.ceil(stored * gapMs))
      await pace.next(() => made() - stored)
    }
    return commits
  }
  return { clock, pace, stream }
}

test('a drag at 60 Hz takes a commit for at most every fourth edit', async () => {
  expect(await start().stream(600, 1000 / 60)).toBeLessThanOrEqual(150)
})

test('a client that holds its edits back until the last batch is acknowledged stays paced', async () => {
  const { clock, pace } = start()
  for (let i = 0; i <= 10; i += 1) await pace.next(() => 4)
  expect(clock.waitedMs).toBe(10 * intervalMs)
})

test('typing does not wait', async () => {
  const { clock, stream } = start()
  expect([await stream(100, 100), clock.waitedMs]).toEqual([100, 0])
})

test('a writer that awaits each edit rarely waits, and a later drag is paced again', async () => {
  const { clock, pace, stream } = start()
  for (let i = 0; i < 1_000; i += 1) await pace.next(() => 1)
  expect(clock.waitedMs).toBeLessThanOrEqual(11 * intervalMs)
  clock.nowMs += 1_000
  expect(await stream(600, 1000 / 60)).toBeLessThanOrEqual(150)
})

test('bulk writes do not wait', async () => {
  const { clock, pace } = start()
  for (let i = 0; i < 10; i += 1) await pace.next(() => 100)
  expect(clock.waitedMs).toBe(0)
})

test('a clock that is set back does not lengthen the wait', async () => {
  const { clock, pace } = start()
  await pace.next(() => 1)
  clock.nowMs -= 3_600_000
  await pace.next(() => 1)
  expect(clock.waitedMs).toBe(intervalMs)
})

/** The queue of transfers that find no free slot. */
import { expect, test } from 'vitest'
import { fileLimits } from '../../src/features/files/limits.ts'
import { Transfers } from '../../src/features/files/transfers.ts'

function start(fileTransfersMax: number) {
  const clock = { nowMs: 0 }
  const timers = new Set<() => void>()
  const transfers = new Transfers({
    fileLimits: { ...fileLimits, fileTransfersMax, fileTransfersTenantMax: 1 },
    nowMs: () => clock.nowMs,
    scheduler: {
      after(_, task) {
        timers.add(task)
        return () => void timers.delete(task)
      },
    },
  })
  const timeOut = (): void => {
    for (const task of timers) task()
  }
  return { transfers, clock, timers, timeOut }
}

test('transfers get a slot in the order of their arrival, and leave no timer', async () => {
  const { transfers, timers } = start(1)
  const order: number[] = []
  const transfer = async (i: number): Promise<void> => {
    const slot = await transfers.take(`tenant ${i % 2}`)
    order.push(i)
    slot.release()
  }
  await Promise.all([0, 1, 2, 3, 4].map(transfer))
  expect([order, timers.size]).toEqual([[0, 1, 2, 3, 4], 0])
})

test('a tenant at its own limit does not hold up the queue', async () => {
  const { transfers, timeOut } = start(2)
  const [, second] = [await transfers.take('a'), await transfers.take('b')]
  const [blocked, other] = [transfers.take('a'), transfers.take('c')]
  second.release()
  ;(await other).release()
  timeOut()
  await expect(blocked).rejects.toMatchObject({ code: 'RATE_LIMITED' })
})

test('a full queue refuses at once, and has room again after its transfers have timed out', async () => {
  const { transfers, timeOut } = start(1)
  const slot = await transfers.take('a')
  const queued = Promise.allSettled(Array.from({ length: 32 }, () => transfers.take('a')))
  await expect(transfers.take('a')).rejects.toMatchObject({ code: 'OVERLOADED' })
  timeOut()
  expect((await queued).filter(({ status }) => status === 'rejected')).toHaveLength(32)
  const next = transfers.take('a')
  slot.release()
  await expect(next).resolves.toBeDefined()
})

test('a queued transfer evicts one that has stalled meanwhile', async () => {
  const { transfers, clock, timeOut } = start(1)
  let isEvicted = false
  ;(await transfers.take('a')).waiting(() => {
    isEvicted = true
  })
  const queued = transfers.take('a')
  clock.nowMs += 10_000
  timeOut()
  await queued
  expect(isEvicted).toBe(true)
})

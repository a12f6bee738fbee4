/** How long a server trusts the keys, rules and sign-outs that it has read. */
import { DamagedStoreError, StoreError } from '@joinery/sync'
import { expect, test } from 'vitest'
import { AccessLease } from '../../src/access/lease.ts'

function start() {
  const world = { ms: 0, reads: 0, answer: (): Promise<void> => Promise.resolve() }
  const read = (): Promise<void> => {
    world.reads += 1
    return world.answer()
  }
  return { world, lease: new AccessLease({ reads: [read], nowMs: () => world.ms }) }
}

test('it counts from the start of a read, so a read that hangs does not prolong it', async () => {
  const { world, lease } = start()
  world.answer = async () => {
    world.ms += 5_000
  }
  await lease.renew()
  expect(lease.isValid).toBe(false)
})

test('an outage ends it at once, and one read renews it for all who wait', async () => {
  const { world, lease } = start()
  world.answer = () => Promise.reject(new StoreError('STORE_IO', 'no connection'))
  await expect(lease.renew()).rejects.toThrow('no connection')
  await expect(lease.require()).rejects.toThrow('no connection')
  Object.assign(world, { reads: 0, answer: () => Promise.resolve() })
  await Promise.all([lease.require(), lease.require()])
  expect([lease.isValid, world.reads]).toEqual([true, 1])
})

test('a damaged setting is reported, and does not end it', async () => {
  const { world, lease } = start()
  world.ms = 60_000
  world.answer = () => Promise.reject(new DamagedStoreError('STORE_FORMAT', 'damaged'))
  await expect(lease.renew()).rejects.toThrow('damaged')
  expect(lease.isValid).toBe(true)
})

/** Connections are counted as long as they are open, whatever happens to the counts of other servers. */
import { expect, test } from 'vitest'
import { Connections } from '../../src/features/quotas/connections.ts'
import { ServerShares } from '../../src/features/quotas/server-shares.ts'

test('a connection that cannot be compared with other servers is refused, and not counted', async () => {
  let isReachable = false
  const answer = async <A>(found: A): Promise<A> => {
    if (!isReachable) throw new Error('the database does not answer')
    return found
  }
  const store = {
    identity: { storeId: 'store', seat: '1' },
    values: () => answer([]),
    setValue: () => answer(undefined),
  }
  const connections = new Connections(new ServerShares({ store, nowMs: Date.now, own: () => ({ acme: [1, 0] }) }))
  for (let i = 0; i < 3; i += 1) {
    await expect(connections.open('acme', { connections: 1 })).rejects.toThrow('does not answer')
  }
  isReachable = true
  const close = await connections.open('acme', { connections: 1 })
  expect(connections.of('acme')).toBe(1)
  await expect(connections.open('acme', { connections: 1 })).rejects.toThrow('limit of 1 connections')
  close()
  expect(connections.of('acme')).toBe(0)
})

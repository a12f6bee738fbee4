/**
 * The credits of a copied, moved or restored store belong to the earlier store, until an operator confirms that it is
 * gone.
 */
import { randomBytes } from 'node:crypto'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { sqliteStore } from '@joinery/storage/sqlite'
import { generateIdentity } from '@joinery/transport/nodes'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Cluster } from '../src/index.ts'
import { code, converged, testNetwork, until } from './clusters.ts'

let directory = ''
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'joinery-reclaim-'))
})
afterEach(() => rmSync(directory, { recursive: true }))

const quick = { limits: { heartbeatMs: 20 }, replication: { presenceMs: 20 } }

/** Runs node a on its own file. */
async function withNode(
  network: ReturnType<typeof testNetwork>,
  file: string,
  run: (a: Cluster) => Promise<void>,
): Promise<void> {
  const store = await sqliteStore({ path: join(directory, file) })
  const a = await network.start({ nodeId: 'a', store, ...quick })
  try {
    await run(a)
  } finally {
    await a.stop()
    await store.close()
  }
}

test('credits of a moved store are available again once the earlier store is confirmed to be gone', async () => {
  const network = testNetwork()
  await withNode(network, 'before', async (a) => {
    await a.addCredits('gpu', 8)
    await a.addCredits('disk', 2)
    await a.takeCredits('disk', 2)
  })
  cpSync(join(directory, 'before'), join(directory, 'after'))
  await withNode(network, 'after', async (a) => {
    expect(await code(a.takeCredits('gpu', 1))).toBe('CLUSTER_CREDITS_INSUFFICIENT')
    const all = [
      { resource: 'disk', available: 0, held: 0 },
      { resource: 'gpu', available: 8, held: 8 },
    ]
    expect(await a.reclaimCredits()).toEqual(all)
    expect(await a.reclaimCredits(), 'once').toEqual(all)
    await a.takeCredits('gpu', 8)
  })
  await withNode(network, 'after', async (a) => {
    expect((await a.credits()).map(({ held }) => held)).toEqual([0, 0])
  })
})

test('credits spent after the backup are not restored, since the node asks the others first', async () => {
  const network = testNetwork()
  const b = await network.start({ nodeId: 'b', ...quick })
  await withNode(network, 'a', async (a) => {
    a.join(b.status().address)
    await a.addCredits('gpu', 8)
    await converged([a, b])
  })
  cpSync(join(directory, 'a'), join(directory, 'backup'))
  await withNode(network, 'a', async (a) => {
    a.join(b.status().address)
    await a.takeCredits('gpu', 5)
    await converged([a, b])
  })
  await withNode(network, 'backup', async (a) => {
    expect(await code(a.reclaimCredits())).toBe('CLUSTER_NODES_UNMET')
    a.join(b.status().address)
    await until(async () => (await code(a.reclaimCredits())) === undefined, 'it has what b has')
    expect(await a.credits()).toEqual([{ resource: 'gpu', available: 3, held: 3 }])
    await a.takeCredits('gpu', 3)
    await converged([a, b])
    expect(await b.credits()).toEqual([{ resource: 'gpu', available: 0, held: 0 }])
  })
})

test('credits cannot be reclaimed in a cluster with signed changes', async () => {
  const identity = generateIdentity()
  const signing = { identity, signers: () => new Map([[identity.publicKey, 'a']]) }
  const a = await testNetwork().start({ nodeId: 'a', signing, randomBytes })
  expect(await code(a.reclaimCredits())).toBe('CLUSTER_CREDITS_SIGNED')
})

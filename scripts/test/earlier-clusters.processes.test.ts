// Release test: builds the cluster of the last release from the history.
import { randomBytes } from 'node:crypto'
import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import * as today from '../../packages/cluster/src/index.ts'
import { converged, scheduler } from '../../packages/cluster/test/clusters.ts'
import { memoryStore } from '../../packages/storage/src/memory.ts'
import { memoryNetwork } from '../../packages/transport/src/memory.ts'
import { root } from '../package/packages.mjs'
import { temporaryDirectory } from '../vitest/temporary-directory.ts'
import { bundleRelease } from './bundle.ts'

const folder = temporaryDirectory()
const file = join(folder, 'cluster.mjs')
symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
const forNode = { platform: 'node', packages: 'external' } as const
writeFileSync(file, await bundleRelease('6d19412f', "export * from '@joinery/cluster'", forNode))
const released: typeof today = await import(file)

const network = memoryNetwork({ scheduler })
const options = { region: 'eu', digestKey: new Uint8Array(16), wallMs: Date.now, scheduler, randomBytes }

async function start({ createCluster }: typeof today, nodeId: string, store = memoryStore()): Promise<today.Cluster> {
  const transports = [network.transport({ node: nodeId, region: 'eu' })]
  const cluster = createCluster({ ...options, nodeId, store, transports, antiEntropyInterval: 100 })
  onTestFinished(() => cluster.stop())
  await cluster.start()
  return cluster
}

test('a released node keeps tags, removes them with their machine, and shows them after its upgrade', async () => {
  const store = memoryStore()
  const [current, old] = [await start(today, 'new'), await start(released, 'old', store)]
  old.join(current.status().address)
  for (const id of ['kept', 'removed']) await current.updateVm(id, { tags: ['env:prod'] })
  await converged([current, old])
  expect(await old.updateVm('kept', { metadata: { tags: ['mine'] } })).not.toHaveProperty('tags')
  await old.removeVm('removed')
  await converged([current, old])
  const expected = [{ id: 'kept', tags: ['env:prod'], metadata: { tags: ['mine'] } }]
  expect(current.listVms().vms).toMatchObject(expected)
  await Promise.all([current.stop(), old.stop()])
  expect((await start(today, 'old', store)).listVms().vms).toMatchObject(expected)
})

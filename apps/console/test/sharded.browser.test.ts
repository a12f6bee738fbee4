// Release test: drives a whole application in browsers.
/** The pages of a sharded cluster and catalog while the only owner of some shards is down. */
import { catalogSharding, serveCatalog } from '@joinery/catalog'
import { clusterSharding, serveCluster } from '@joinery/cluster'
import type { Sharding } from '@joinery/node'
import { expect, it } from 'vitest'
import { catalog, scheduler, until } from '../../../packages/catalog/test/catalogs.ts'
import { testNetwork } from '../../../packages/cluster/test/clusters.ts'
import { memoryNetwork } from '../../../packages/transport/test/support/memory-network.ts'
import { closing, openPage, serving, shows } from './pages.ts'

const IDS = Array.from({ length: 30 }, (_, i) => `web-${i}`)

/** Gives each of two nodes a part of the shards. */
async function divide(both: readonly [Sharding, Sharding]): Promise<void> {
  await both[0].change({ kind: 'place', rule: { copies: 1 } })
  await until(() =>
    both.every((sharding) => {
      const status = sharding.status()
      return status?.nodes.length === 2 && status.receiving === 0 && status.nodes.every((it) => it.handingOver === 0)
    }),
  )
}

async function expectPartOnPage(url: string, table: string): Promise<void> {
  const page = await openPage(url)
  await shows(() => page.getByRole('alert').textContent()).toMatch(/lack \d+ shards\. There is no response from tokyo/)
  const rows = page.getByRole('table', { name: table }).locator('tbody th')
  await shows(() => rows.count()).toBeGreaterThan(0)
  expect(await rows.count()).toBeLessThan(IDS.length)
}

it('lists the remaining machines, and names the missing owner', async () => {
  const network = testNetwork()
  const paris = await network.start({ nodeId: 'paris' })
  const tokyo = await network.start({ nodeId: 'tokyo' })
  await paris.updateVms(new Map(IDS.map((id) => [id, { status: 'running' }])))
  tokyo.join(paris.status().address)
  await divide([clusterSharding(paris), clusterSharding(tokyo)])
  await tokyo.stop()
  const { url } = closing(await serveCluster({ ...serving('cluster'), cluster: paris }))
  await expectPartOnPage(`${url}/#machines`, 'Virtual machines')
})

it('lists the remaining entries, and names the missing owner', async () => {
  const network = memoryNetwork({ scheduler })
  const start = (node: string) => catalog(node, { transports: [network.transport({ node, region: 'r' })] })
  const [paris, tokyo] = [await start('paris'), await start('tokyo')]
  for (const id of IDS) await paris.add({ kind: 'images', id })
  tokyo.node.join(paris.node.status().address)
  await divide([catalogSharding(paris), catalogSharding(tokyo)])
  await tokyo.stop()
  const { url } = closing(await serveCatalog({ ...serving('catalog'), catalog: paris }))
  await expectPartOnPage(url, 'Entries')
})

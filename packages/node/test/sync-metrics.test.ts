import { expect, it } from 'vitest'
import { type NodeMetrics, nodeMetrics } from '../src/index.ts'
import { confirmed, increment, testNetwork, until } from './nodes.ts'

async function sample(metrics: NodeMetrics, name: string): Promise<number> {
  const lines = (await metrics.text()).split('\n')
  return Number(lines.find((line) => line.startsWith(`joinery_node_${name} `))?.split(' ')[1])
}

it('a node reports convergence, comparisons, and a peer that stops and returns', async () => {
  const network = testNetwork()
  const metrics = nodeMetrics()
  const rises = (name: string) => until(async () => (await sample(metrics, name)) > 0)
  const a = await network.start({ node: 'a', observer: metrics, replication: { probeMs: 20 } })
  metrics.watch(() => a.status())
  const b = await network.start({ node: 'b', wallMs: () => Date.now() - 20_000 })
  b.join(a.status().address)
  await rises('comparisons_total{outcome="answered"}')
  await confirmed(b, 'page', increment('visits'))
  expect(await sample(metrics, 'convergence_seconds_bucket{le="10"}')).toBe(0)
  expect(await sample(metrics, 'convergence_seconds_bucket{le="600"}')).toBe(1)
  await b.stop()
  await rises('partition_seconds')
  await rises('members_unreachable')
  const again = await network.start({ node: 'b' })
  again.join(a.status().address)
  await rises('partition_duration_seconds_count')
  await until(async () => (await sample(metrics, 'partition_seconds')) === 0)
})

import { expect, test } from 'vitest'
import { clusterTokens } from '../src/index.ts'
import { testNetwork } from './clusters.ts'

test('the view reflects a token although its documents are evicted and read again', async () => {
  const network = testNetwork()
  const a = await network.start({ nodeId: 'a' })
  const b = await network.start({ nodeId: 'b', replication: { documentsLoadedMax: 2 } })
  b.join(a.status().address)
  for (const status of ['running', 'stopped']) {
    const vms = new Map(Array.from({ length: 10 }, (_, i) => [`vm${i}`, { status }]))
    const { token } = await clusterTokens(a).run(() => a.updateVms(vms))
    const { value } = await clusterTokens(b).run(() => b.listVms({ status }), { after: token, timeoutMs: 30_000 })
    expect(value.vms).toHaveLength(10)
    await clusterTokens(b).wait(token)
  }
})

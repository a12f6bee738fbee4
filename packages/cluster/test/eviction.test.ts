import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ManualPressure } from '../../sync/test/manual-pressure.ts'
import { converged, storeWith, testNetwork } from './clusters.ts'

test('reloading an evicted document neither resets watchers nor repeats conflicts', async () => {
  const [network, memoryPressure, store] = [testNetwork(), new ManualPressure(), memoryStore()]
  onTestFinished(() => store.close())
  const log = vi.fn(store.log.bind(store))
  const a = await network.start({ nodeId: 'a', memoryPressure, store: storeWith(store, { log }) })
  const b = await network.start({ nodeId: 'b' })
  await Promise.all([a.updateVm('web', { status: 'running' }), b.updateVm('web', { status: 'stopped' })])
  b.join(a.status().address)
  await converged([a, b])
  const events: string[] = []
  a.watch(({ type }) => void events.push(type))
  for (const [i, writer] of [a, b].entries()) {
    memoryPressure.evict()
    log.mockClear()
    await writer.updateVm('web', { cpuCores: i + 1 })
    await converged([a, b])
    expect(log).toHaveBeenCalled()
    expect((await a.explainVm('web')).vm.cpuCores).toBe(i + 1)
  }
  expect(events.filter((type) => type !== 'node')).toEqual(['vm', 'vm'])
})

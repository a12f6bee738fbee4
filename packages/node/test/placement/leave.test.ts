import { expect, it } from 'vitest'
import { type JoineryNode, type NodeOptions, placementOf } from '../../src/index.ts'
import { increment, set, until } from '../nodes.ts'
import { read, settled, threeNodes } from './cluster.ts'

const names = Array.from({ length: 20 }, (_, i) => `once/${i}`).toSorted()

async function singleCopies(options: Partial<NodeOptions> = {}) {
  const cluster = await threeNodes(options)
  await placementOf(cluster.paris).place({ pattern: 'once/*', copies: 1 })
  await settled(cluster.all)
  await Promise.all(names.map((name) => set(cluster.tokyo, name, increment('n'))))
  expect(cluster.tokyo.documents()).not.toEqual([])
  return cluster
}

function isTokyoRetired(at: JoineryNode): boolean | undefined {
  return placementOf(at)
    .status()
    ?.nodes.find(({ node }) => node === 'tokyo')?.isRetired
}

it('hands over its only copies before it leaves, and takes part again after a restart', async () => {
  const { paris, berlin, tokyo, startTokyo } = await singleCopies()
  await set(tokyo, 'common', increment('n'))
  const share = tokyo.documents()
  await tokyo.stop({ leave: true })
  expect(new Set([...paris.documents(), ...berlin.documents()])).toEqual(new Set(['common', ...names]))
  expect(isTokyoRetired(paris)).toBe(true)
  const again = await startTokyo()
  await expect.poll(() => again.documents()).toEqual(share)
})

it('loses nothing when two nodes leave together', async () => {
  const { paris, berlin, tokyo } = await singleCopies()
  await Promise.all([berlin.stop({ leave: true }), tokyo.stop({ leave: true })])
  expect(paris.documents()).toEqual(names)
})

it('takes its shards back when the handover stalls', async () => {
  const { tokyo } = await singleCopies({ limits: { handOverMsMax: 200 } })
  const [own = ''] = tokyo.documents()
  tokyo.isIsolated = true
  await expect(tokyo.handOver()).rejects.toThrow(/stalled: the owners have yet to confirm \d+ document/)
  expect(isTokyoRetired(tokyo)).toBe(false)
  await set(tokyo, own, increment('n'))
  expect(await read(tokyo, own)).toEqual({ n: 2 })
})

it('takes its shards back when it was stopped during the handover', async () => {
  const { tokyo, startTokyo } = await singleCopies()
  tokyo.isIsolated = true
  const leaving = expect(tokyo.handOver()).rejects.toMatchObject({ code: 'NODE_STOPPED' })
  await until(() => isTokyoRetired(tokyo) === true)
  await tokyo.stop()
  await leaving
  const again = await startTokyo()
  await until(() => isTokyoRetired(again) === false)
})

it('stays retired after a cancelled handover if the operator had retired it', async () => {
  const { tokyo } = await singleCopies()
  tokyo.isIsolated = true
  await placementOf(tokyo).retire('tokyo')
  await expect(tokyo.handOver(AbortSignal.timeout(50))).rejects.toThrow('cancelled')
  expect(isTokyoRetired(tokyo)).toBe(true)
})

it('stays if it is the last node of a rule', async () => {
  const { tokyo } = await threeNodes()
  await placementOf(tokyo).place({ pattern: 'asia/*', copies: 1, regions: ['asia'] })
  await expect(tokyo.stop({ leave: true })).rejects.toMatchObject({ code: 'NODE_NOT_HANDED_OVER' })
  await set(tokyo, 'common', increment('n'))
})

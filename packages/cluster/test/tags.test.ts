/** The tags of a virtual machine are a set. */
import { expect, test } from 'vitest'
import { type Cluster, compareInventory, tagVm } from '../src/index.ts'
import { code, converged, testNetwork } from './clusters.ts'

type Write = (cluster: Cluster) => Promise<unknown>
const put =
  (...tags: string[]): Write =>
  (cluster) =>
    cluster.updateVm('vm', { tags })
const add =
  (...tags: string[]): Write =>
  (cluster) =>
    tagVm(cluster, 'vm', { add: tags })
const remove =
  (...tags: string[]): Write =>
  (cluster) =>
    tagVm(cluster, 'vm', { remove: tags })

/** Makes two concurrent writes to a machine with the tag `old`, then connects the nodes again. */
async function merged(first: Write, second: Write): Promise<[Cluster, Cluster]> {
  const network = testNetwork()
  const options = { antiEntropyInterval: 100, limits: { fieldsMax: 3 } }
  const [a, b] = [await network.start({ nodeId: 'a', ...options }), await network.start({ nodeId: 'b', ...options })]
  await put('old')(a)
  b.join(a.status().address)
  await converged([a, b])
  b.isolate(true)
  await first(a)
  await second(b)
  b.isolate(false)
  await converged([a, b])
  return [a, b]
}

test.each<[string, Write, Write, string[]]>([
  ['additions both stay', add('x', 'env:%3A'), add('x', 'y'), ['env:%3A', 'old', 'x', 'y']],
  ['replacements keep both additions and the removal', put('x'), put('old', 'y'), ['x', 'y']],
  ['an addition wins over a later removal', add('old'), remove('old'), ['old']],
  ['an addition keeps a removed machine with its tags', add('x'), (b) => b.removeVm('vm'), ['old', 'x']],
])('during a partition, %s', async (_, first, second, tags) => {
  for (const cluster of await merged(first, second)) {
    await expect.poll(() => cluster.getVm('vm')?.tags).toEqual(tags)
    expect(cluster.conflicts()).toEqual([])
  }
})

test('a set that has merged past the limit can shrink, but not grow', async () => {
  const [a] = await merged(add('1', '2'), add('3', '4'))
  expect(await code(add('5')(a))).toBe('CLUSTER_FIELD_INVALID')
  expect(await remove('old', 'absent')(a)).toMatchObject({ tags: ['1', '2', '3', '4'] })
})

test('tags are replaced in call order, filtered, and compared as a set', async () => {
  const a = await testNetwork().start({ nodeId: 'a' })
  await Promise.all([put('x')(a), put('z', 'y', 'z')(a), a.updateVm('vm', { metadata: { tags: ['m'] } })])
  await a.updateVm('other', {})
  expect(a.listVms({ tag: 'y' }).vms).toMatchObject([{ id: 'vm', tags: ['y', 'z'], metadata: { tags: ['m'] } }])
  const records = [
    { id: 'vm', tags: ['z', 'y', 'y'] },
    { id: 'other', tags: [] },
    { id: 'vm', tags: [] },
  ]
  expect(compareInventory(a, records).differences).toEqual([{ id: 'vm', field: 'tags', theirs: [], ours: ['y', 'z'] }])
  expect(await put()(a)).not.toHaveProperty('tags')
})

test('invalid tags are refused and change nothing', async () => {
  const a = await testNetwork().start({ nodeId: 'a', limits: { fieldsMax: 3 } })
  expect(await code(add('x')(a))).toBe('CLUSTER_VM_UNKNOWN')
  const before = await put('old')(a)
  for (const tags of ['x', ['x', ''], [1], ['a\n'], ['x'.repeat(129)], ['1', '2', '3', '4']] as string[][]) {
    expect(await code(a.updateVm('vm', { status: 'new', tags }))).toBe('CLUSTER_FIELD_INVALID')
    expect(await code(tagVm(a, 'vm', { add: tags, remove: ['old'] }))).toBe('CLUSTER_FIELD_INVALID')
  }
  expect(a.getVm('vm')).toEqual(before)
})

test('an empty request changes nothing', async () => {
  const a = await testNetwork().start({ nodeId: 'a' })
  const before = await put('old')(a)
  const { digest } = a.status().replication
  for (const changes of [{}, { add: [], remove: [] }]) expect(await tagVm(a, 'vm', changes)).toEqual(before)
  expect(a.status().replication.digest).toBe(digest)
  expect(await code(tagVm(a, 'other', {}))).toBe('CLUSTER_VM_UNKNOWN')
})

test.each([remove('old', 'absent'), put()])(
  'removing a tag does not bring back a removed machine (%#)',
  async (write) => {
    for (const cluster of await merged(write, (b) => b.removeVm('vm'))) expect(cluster.getVm('vm')).toBeUndefined()
  },
)

/** The end of a hand-over, and what moves with a shard. */
import type { PlacementChange } from '@joinery/sync/placement'
import { expect, it } from 'vitest'
import { complete, heir, REQUEST, report } from '../../../src/replication/placement/wire.ts'
import { adding, Cluster, minting, stockOf } from './cluster.ts'

const NAMES = Array.from({ length: 12 }, (_, i) => `d/${i}`).sort()
const isCall = (bytes: Uint8Array, { code }: { readonly code: number }): boolean =>
  bytes[1] === REQUEST && bytes[2] === code

/** `eu1` and `eu2` have one copy of each document, and the shop `us1` has none. */
function filled(): Cluster {
  const cluster = new Cluster(['eu1', 'eu2', 'us1'])
  cluster.place('eu1', { pattern: 'd/*', copies: 1, regions: ['eu'] })
  cluster.run(3_000)
  for (const name of NAMES) cluster.access('eu1', name, adding('a'))
  return cluster
}

it.each<[string, (cluster: Cluster) => unknown]>([
  ['a join', (cluster) => cluster.start('eu3')],
  ['two joins', (cluster) => [cluster.start('eu3'), cluster.run(700), cluster.start('eu4')]],
  ...(
    [
      { kind: 'retire', node: 'eu2' },
      { kind: 'unplace', pattern: 'd/*' },
      { kind: 'place', rule: { pattern: 'd/*', nodes: ['eu2'] } },
      { kind: 'place', rule: { pattern: 'd/n*', copies: 2, regions: ['eu'] } },
    ] satisfies PlacementChange[]
  ).map((change): [string, (cluster: Cluster) => unknown] => [
    JSON.stringify(change),
    (cluster) => cluster.change('eu1', change),
  ]),
])('ends while a bystander is down, after %s', (_, move) => {
  const cluster = filled()
  cluster.stop('us1')
  move(cluster)
  cluster.run()
  for (const engine of cluster.engines.values()) expect(engine.status()?.receiving).toBe(0)
  for (const node of [...cluster.engines.keys()]) {
    cluster.start(node)
    cluster.run(100)
    expect(cluster.engines.get(node)?.status()).toMatchObject({ receiving: 0, handOver: { remaining: 0 } })
    expect(cluster.read(node, 'd/new')).toBe('PLACEMENT_MISSING')
  }
  expect(cluster.list('eu1')).toEqual({ documents: NAMES, unanswered: [] })
})

it.each(['retired', 'replaced'])('ends while a bystander is down, if the only owner is lost and %s', (end) => {
  const cluster = filled()
  const name = NAMES.find((each) => cluster.holders(each)[0] === 'eu2')!
  cluster.stop('us1')
  cluster.loseDisk('eu2')
  if (end === 'retired') cluster.change('eu1', { kind: 'retire', node: 'eu2' })
  else cluster.start('eu2')
  cluster.run(60_000)
  expect(cluster.read('eu1', name)).toBe('PLACEMENT_MISSING')
  expect(cluster.access('eu1', name, adding('again'))).toBe('admitted')
})

it('drops nothing until the owner has recorded the end, and creates documents meanwhile', () => {
  const cluster = filled()
  cluster.place('eu1', { pattern: 'd/*', nodes: ['eu1'] })
  cluster.run(5_000)
  cluster.stop('us1')
  cluster.loses = (_, __, bytes) => isCall(bytes, complete)
  cluster.place('eu1', { pattern: 'd/*', nodes: ['eu2'] })
  cluster.run(2_000)
  expect(cluster.engines.get('eu1')?.status()?.handOver).toMatchObject({ done: 0, copied: NAMES.length })
  expect(cluster.access('eu2', 'd/new', adding('a'))).toBe('admitted')
  cluster.start('eu1')
  cluster.loses = () => false
  cluster.run()
  expect(cluster.holders('d/0')).toEqual(['eu2'])
  expect(cluster.engines.get('eu2')?.status()?.receiving).toBe(0)
})

it('asks no bystander for reports once nothing moves', () => {
  const cluster = filled()
  cluster.run()
  cluster.outputs.length = 0
  cluster.run(400_000)
  expect(cluster.outputs.filter((each) => each.type === 'send' && isCall(each.bytes, report))).toEqual([])
})

it('reads a checkpoint of version 1', () => {
  const cluster = filled()
  cluster.place('eu1', { pattern: 'd/*', nodes: ['eu1'] })
  cluster.run(5_000)
  cluster.stop('eu2', 'us1')
  cluster.checkpoints.set('eu1', `${cluster.engines.get('eu1')?.status()?.version} 1`)
  cluster.start('eu1')
  expect(cluster.read('eu1', 'd/new')).toBe('PLACEMENT_MISSING')
  cluster.run(100)
  expect(cluster.checkpoints.get('eu1')).toBe(`2 [["*","0"],["d/*","${'f'.repeat(64)}"]] upgrading`)
})

it('creates documents after an upgrade, while a handover of version 1 waits for a bystander', () => {
  const cluster = filled()
  const version = cluster.engines.get('eu1')?.status()?.version
  cluster.stop('eu1', 'eu2', 'us1')
  for (const node of ['eu1', 'eu2']) cluster.checkpoints.set(node, `${version} 0`)
  for (const name of ['d/upgraded', 'd/restarted']) {
    for (const node of ['eu1', 'eu2']) cluster.start(node)
    cluster.run()
    expect(cluster.access('eu1', name, adding('a'))).toBe('admitted')
  }
  cluster.start('eu3')
  cluster.run()
  for (const name of NAMES) expect(cluster.access('eu3', `${name}/new`, adding('a'))).toBe('admitted')
  cluster.start('us1')
  cluster.run(60_000)
  for (const checkpoint of cluster.checkpoints.values()) expect(checkpoint).toMatch(/^2 \[.*\]$/)
})

it('passes credits on, even if the new owner loses the shard before they arrive', () => {
  const cluster = filled()
  cluster.place('eu1', { pattern: 'd/*', nodes: ['eu1'] })
  cluster.run(5_000)
  for (const name of NAMES) cluster.access('eu1', name, minting)
  const heldBy = (node: string) => NAMES.map((name) => cluster.read(node, name, (doc) => stockOf(doc).rights()))
  cluster.place('eu1', { pattern: 'd/*', nodes: ['eu2'] })
  // Cut the link once the first heir is known, which is before its transfer is stored.
  const isAsked = () => cluster.outputs.some((each) => each.type === 'send' && isCall(each.bytes, heir))
  for (let i = 0; i < 5_000 && !isAsked(); i += 1) cluster.run(1)
  cluster.loses = (from) => from === 'eu1'
  cluster.run(200)
  cluster.place('eu2', { pattern: 'd/*', nodes: ['us1'] })
  cluster.run(5_000)
  cluster.loses = () => false
  cluster.run()
  expect(cluster.holders('d/0')).toEqual(['us1'])
  expect(heldBy('us1')).toEqual(NAMES.map(() => 5))
})

it('tells a watcher of changes, deletions and nothing else, wherever the document is', () => {
  const cluster = filled()
  cluster.place('eu1', { pattern: 'd/*', nodes: ['eu1'] })
  cluster.handle('eu1', { type: 'watch', document: 'd/0', isWatched: true })
  const eventsOf = (act: () => unknown, ms = 500): number => {
    cluster.outputs.length = 0
    act()
    cluster.run(ms)
    return cluster.outputs.filter(({ type }) => type === 'outdated').length
  }
  for (const owner of ['eu2', 'us1']) {
    cluster.place('eu1', { pattern: 'd/*', nodes: [owner] })
    cluster.run(10_000)
    expect(eventsOf(() => cluster.access(owner, 'd/0', adding(owner)))).toBe(1)
  }
  expect(eventsOf(() => cluster.access('us1', 'd/1', adding('b')), 30_000)).toBe(0)
  cluster.start('us1')
  expect(eventsOf(() => cluster.access('us1', 'd/0', { kind: 'delete' }), 6_000)).toBe(1)
  cluster.handle('eu1', { type: 'watch', document: 'd/0', isWatched: false })
  expect(eventsOf(() => cluster.access('us1', 'd/0', adding('c')))).toBe(0)
})

import { expect, it } from 'vitest'
import { kinds } from '../../../src/replication/messages/messages.ts'
import { adding, Cluster } from './cluster.ts'

function filled(nodes: readonly string[]): Cluster {
  const cluster = new Cluster(nodes)
  cluster.access('eu1', 'page', adding('a'))
  cluster.run(3_000)
  return cluster
}

it('redials stored nodes after a joint restart, except those that have left or were forgotten', () => {
  const cluster = filled(['eu1', 'eu2', 'eu3', 'eu4'])
  cluster.handle('eu3', { type: 'leave' })
  cluster.stop('eu3', 'eu4')
  cluster.handle('eu1', { type: 'forget', node: 'eu4' })
  cluster.run(10_000)
  cluster.stop('eu1', 'eu2')
  cluster.outputs.length = 0
  for (const node of ['eu1', 'eu2']) cluster.start(node, [])
  cluster.access('eu1', 'page', adding('b'))
  cluster.run()
  expect(cluster.read('eu2', 'page')).toEqual(['a', 'b'])
  expect(new Set(cluster.outputs.flatMap((each) => (each.type === 'send' ? each.to : [])))).toEqual(
    new Set(['eu1', 'eu2']),
  )
})

it('tells a new node of a member that is down, and takes back one that was forgotten', () => {
  const cluster = filled(['eu1', 'eu2'])
  cluster.stop('eu2')
  cluster.run(60_000)
  cluster.start('eu3')
  cluster.run(1_000)
  expect(cluster.rosters.get('eu3')?.get('eu2')).toMatchObject({ state: 'synced', hasLeft: false })
  cluster.handle('eu1', { type: 'forget', node: 'eu2' })
  cluster.run(5_000)
  expect(cluster.rosters.get('eu3')?.get('eu2')?.hasLeft).toBe(true)
  cluster.start('eu2', [])
  cluster.run(10_000)
  expect(cluster.rosters.get('eu3')?.get('eu2')?.hasLeft).toBe(false)
})

it('does not take two empty nodes for a cluster while a joined address is silent, also after a restart', () => {
  const cluster = filled(['eu1'])
  cluster.joins.set('eu1', 'none')
  expect(cluster.stateOf('eu1')).toBe('standalone')
  cluster.joins.set('eu2', 'pending')
  cluster.start('eu2', [])
  cluster.start('eu3', ['eu2'])
  cluster.access('eu3', 'own', adding('a'))
  cluster.run()
  cluster.start('eu3', [])
  cluster.run()
  expect(['eu2', 'eu3'].map((node) => cluster.stateOf(node))).toEqual(['never-synced', 'never-synced'])
  cluster.joins.delete('eu2')
  cluster.start('eu2', ['eu1'])
  for (let i = 0; i < 2_000 && cluster.stateOf('eu3') !== 'synced'; i += 1) cluster.run(5)
  expect([cluster.stateOf('eu1'), cluster.stateOf('eu3')]).toEqual(['synced', 'synced'])
  expect(cluster.holders('page')).toContain('eu3')
})

it('syncs although the digests are never equal', () => {
  const cluster = filled(['eu1', 'eu2'])
  cluster.stop('eu2')
  cluster.start('eu3')
  let i = 0
  for (; i < 3_000 && cluster.stateOf('eu3') !== 'synced'; i += 1) cluster.access('eu1', 'busy', adding(`${i % 10}`))
  expect(cluster.stateOf('eu3')).toBe('synced')
  expect(cluster.holders('page')).toContain('eu3')
})

it.each([1, 2])('reports a replaced store, and lost shards only if it had the only copy (copies: %i)', (copies) => {
  const cluster = filled(['eu1', 'eu2'])
  cluster.place('eu1', { pattern: 'd/*', copies })
  cluster.run(5_000)
  const owned = cluster.engines.get('eu2')?.status()?.rules[0]?.owned
  cluster.loseDisk('eu2')
  cluster.joins.set('eu2', 'none')
  cluster.loses = (_, __, bytes) => (bytes[1]! & 127) === kinds.changes
  cluster.start('eu2')
  cluster.run(5_000)
  expect(cluster.stateOf('eu2')).toBe('copies-lost')
  cluster.loses = () => false
  cluster.run()
  cluster.start('eu2')
  cluster.run()
  const entry = () => cluster.rosters.get('eu1')?.get('eu2')
  expect(entry()).toMatchObject({ generation: 1, state: 'synced', lostShards: copies === 1 ? owned : 0 })
  cluster.handle('eu2', { type: 'accept-loss' })
  cluster.run(3_000)
  expect(entry()?.lostShards).toBe(0)
})

import { expect, it } from 'vitest'
import { durableRosterOf } from '../../src/replication.ts'
import { adding, Cluster } from './placement/cluster.ts'

const rosterOf = (cluster: Cluster, node: string) => durableRosterOf(cluster.engines.get(node)!.engine)!
const standingOf = (cluster: Cluster, node: string, document: string) =>
  cluster.engines.get(node)!.holdings.standingOf(document)

function runUntilSynced(cluster: Cluster, node: string, step: () => void = () => cluster.run(5)): void {
  for (let i = 0; i < 3_000 && cluster.stateOf(node) !== 'synced'; i += 1) step()
  expect(cluster.stateOf(node)).toBe('synced')
}

it.each([0, 0.2])('a restarted node is current only once it has what it missed, under writes (loss %d)', (loss) => {
  const cluster = new Cluster(['eu1', 'eu2'], { loss })
  cluster.access('eu1', 'gone', adding('a'))
  cluster.run()
  cluster.stop('eu2')
  cluster.access('eu1', 'gone', { kind: 'delete' })
  for (let i = 0; i < 100; i += 1) cluster.access('eu1', `missed ${i}`, adding('a'))
  cluster.run()
  cluster.start('eu2')
  expect(cluster.stateOf('eu2')).toBe('catching-up')
  let count = 0
  runUntilSynced(cluster, 'eu2', () => cluster.access('eu1', 'busy', adding(`${count++}`)))
  for (let i = 0; i < 100; i += 1) expect(cluster.holders(`missed ${i}`)).toContain('eu2')
  expect(cluster.engines.get('eu2')!.engine.stateOf({ document: 'gone', incarnation: '1' })).toBe('ended')
})

it('two restarted nodes do not vouch for each other while a current one responds', () => {
  const cluster = new Cluster(['eu1', 'eu2', 'eu3'])
  cluster.run()
  cluster.stop('eu2', 'eu3')
  cluster.access('eu1', 'missed', adding('a'))
  cluster.run()
  const untilMs = cluster.schedule.nowMs + 1_500
  cluster.loses = (from) => from === 'eu1' && cluster.schedule.nowMs < untilMs
  for (const node of ['eu2', 'eu3']) cluster.start(node)
  runUntilSynced(cluster, 'eu3')
  expect(cluster.holders('missed')).toContain('eu3')
})

it('after a joint restart, the nodes that respond are enough', () => {
  const cluster = new Cluster(['eu1', 'eu2', 'eu3'])
  cluster.run()
  cluster.stop('eu1', 'eu2', 'eu3')
  cluster.start('eu1')
  cluster.run()
  expect(cluster.stateOf('eu1')).toBe('catching-up')
  cluster.start('eu2')
  for (const node of ['eu1', 'eu2']) runUntilSynced(cluster, node)
})

it('an owner lends nothing while a current one responds, and says that it is behind if none does', () => {
  const cluster = new Cluster(['eu1', 'eu2', 'eu3'])
  cluster.place('eu1', { pattern: 'doc', nodes: ['eu1', 'eu2'], copies: 2 })
  cluster.access('eu1', 'doc', adding('a'))
  cluster.run()
  cluster.stop('eu1')
  cluster.access('eu2', 'doc', adding('b'))
  cluster.run()
  cluster.start('eu1')
  cluster.start('eu3')
  expect(cluster.read('eu3', 'doc')).toEqual(['a', 'b'])
  cluster.run()
  cluster.stop('eu1', 'eu2')
  cluster.start('eu1')
  cluster.run(1_000)
  expect(standingOf(cluster, 'eu1', 'doc')).toBe('outdated')
  cluster.run()
  expect([cluster.stateOf('eu1'), standingOf(cluster, 'eu1', 'doc')]).toEqual(['catching-up', 'best'])
  let isBehind = false
  const onBehind = () => {
    isBehind = true
  }
  cluster.handle('eu3', { type: 'access', ticket: 1e6, document: 'doc', access: { kind: 'read', look() {} }, onBehind })
  cluster.run()
  expect(isBehind).toBe(true)
})

it('an outage counts as a difference, also across a restart, until the node returns or is forgotten', () => {
  const cluster = new Cluster(['eu1', 'eu2', 'eu3'])
  const differsMs = () => cluster.engines.get('eu1')!.engine.status().antiEntropy.differsMs
  cluster.run()
  expect(differsMs()).toBe(0)
  cluster.stop('eu2', 'eu3')
  cluster.run(100_000)
  expect(differsMs()).toBeGreaterThan(80_000)
  cluster.start('eu1')
  cluster.run(30_000)
  expect(differsMs()).toBeGreaterThan(25_000)
  expect(rosterOf(cluster, 'eu1').contacts.sinceMatchMs('eu2')).toBeUndefined()
  cluster.handle('eu1', { type: 'forget', node: 'eu3' })
  cluster.start('eu2')
  cluster.run(3_000)
  expect(differsMs()).toBe(0)
  expect(rosterOf(cluster, 'eu1').contacts.sinceMatchMs('eu2')).toBeLessThan(3_000)
  expect(cluster.outputs).toContainEqual({ type: 'returned', node: 'eu2', downMs: expect.any(Number) })
})

it('a change that has waited for the first peer is not counted as repeated', () => {
  const cluster = new Cluster(['eu1'])
  cluster.access('eu1', 'early', adding('a'))
  cluster.start('eu2')
  cluster.run()
  expect(cluster.engines.get('eu1')!.engine.status()).toMatchObject({ pushed: 1, repeated: 0 })
})

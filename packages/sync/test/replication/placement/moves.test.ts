/** What a change of the placement costs, and what users see meanwhile. */
import type { SchemaDoc } from '@joinery/core'
import type { PlacementRule } from '@joinery/sync/placement'
import { expect, it } from 'vitest'
import { newActor } from '../nodes.ts'
import { adding, Cluster, type TestDoc } from './cluster.ts'

const NAMES = Array.from({ length: 20 }, (_, i) => `d/${i}`).sort()

function filled(rule: Omit<PlacementRule, 'pattern'>): Cluster {
  const cluster = new Cluster(['eu1', 'eu2', 'eu3'])
  cluster.place('eu1', { pattern: 'd/*', ...rule })
  cluster.run(5_000)
  for (const name of NAMES) cluster.access('eu1', name, adding('a'))
  cluster.run(1_000)
  return cluster
}

it('replaces the actor of exactly the dropped documents, each time', () => {
  const cluster = filled({ copies: 3 })
  const own = newActor('eu1')
  const actors = () => NAMES.map((name) => cluster.engines.get('eu1')!.actorFor(name, own).id)
  for (const copies of [2, 1]) {
    const before = actors()
    cluster.place('eu1', { pattern: 'd/*', copies })
    cluster.run(5_000)
    const kept = NAMES.map((name) => cluster.holders(name).includes('eu1'))
    expect(new Set(kept).size).toBe(2)
    cluster.place('eu1', { pattern: 'd/*', copies: 3 })
    cluster.start('eu1')
    cluster.run(10_000)
    expect(actors().map((id, i) => id === before[i])).toEqual(kept)
  }
})

it('names each document only once when it moves to a new owner', () => {
  const cluster = filled({ nodes: ['eu1'] })
  cluster.outputs.length = 0
  cluster.place('eu2', { pattern: 'd/*', nodes: ['eu2'] })
  cluster.run(5_000)
  expect(cluster.holders('d/17')).toEqual(['eu2'])
  expect(
    cluster.outputs.filter((each) => each.type === 'send' && Buffer.from(each.bytes).includes('d/17')),
  ).toHaveLength(1)
  expect(
    cluster.engines
      .get('eu3')!
      .status()
      ?.nodes.map(({ handingOver }) => handingOver),
  ).toEqual([0, 0, 0])
})

it('writes a large document over a slow link, and reads it after its rule is removed', () => {
  const cluster = filled({ nodes: ['eu1', 'eu2'] })
  const length = 1_000_000
  const write = (doc: SchemaDoc) => (doc as TestDoc).change(({ body }) => body.set('x'.repeat(length)))
  cluster.bytesPerMs = 150
  expect(cluster.access('eu3', 'd/0', { kind: 'edit', write })).toBe('admitted')
  cluster.run(60_000)
  cluster.change('eu3', { kind: 'unplace', pattern: 'd/*' })
  const { nowMs } = cluster.schedule
  expect(cluster.read('eu3', 'd/0', (doc) => doc.toJSON().body?.length)).toBe(length)
  expect(cluster.schedule.nowMs - nowMs).toBeLessThan((3 * length) / cluster.bytesPerMs)
})

it.each([true, false])('lists everything right after a node has left (its farewell arrives: %s)', (arrives) => {
  const cluster = filled({ copies: 2 })
  cluster.change('eu3', { kind: 'retire', node: 'eu3' })
  for (let i = 0; i < 1_000 && cluster.engines.get('eu3')!.status()?.handOver.remaining; i += 1) cluster.run(10)
  if (arrives) cluster.handle('eu3', { type: 'leave' })
  cluster.stop('eu3')
  expect(cluster.list('eu1')).toEqual({ documents: NAMES, unanswered: [] })
})

it('counts the comparisons of shards, and the time to resolve a difference', () => {
  const cluster = filled({ nodes: ['eu1', 'eu2'], lazy: true })
  const figures = (node: string) => cluster.engines.get(node)!.engine.status().antiEntropy
  const before = figures('eu2')
  cluster.run(300_000)
  expect(figures('eu2')).toMatchObject({ failed: 0, differsMs: 0 })
  expect(figures('eu2').syncs).toBeGreaterThan(before.syncs)
  expect(figures('eu2').syncMs).toBeGreaterThan(before.syncMs)
  expect(figures('eu2').answered).toBeGreaterThan(figures('eu3').answered + 5)
})

it('hands over the tombstone of a document of which it had only a waiting change', () => {
  const cluster = new Cluster(['eu1', 'us1'])
  const key = { document: 'd/0', incarnation: '1' }
  const has = (bytes: Uint8Array, text: string) => Buffer.from(bytes).includes(text)
  cluster.loses = (_, to, bytes) => to === 'us1' && has(bytes, 'first')
  for (const tag of ['first', 'second']) {
    cluster.access('eu1', 'd/0', adding(tag))
    cluster.run(300)
  }
  expect([cluster.engines.get('us1')!.engine.stateOf(key), cluster.holders('d/0')]).toEqual(['alive', ['eu1']])

  // The owner deletes the document before it hears of the rule.
  cluster.loses = (from, _, bytes) => from === 'us1' || has(bytes, 'first')
  cluster.place('us1', { pattern: 'd/*', regions: ['eu'] })
  cluster.access('eu1', 'd/0', { kind: 'delete' })
  cluster.run(500)
  expect(cluster.holders('d/0')).toEqual(['eu1', 'us1'])
  cluster.loses = () => false
  cluster.run()
  expect(cluster.holders('d/0')).toEqual(['eu1'])
})

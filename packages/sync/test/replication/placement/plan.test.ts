import type { PlacementChange, PlacementRule } from '@joinery/sync/placement'
import { expect, it } from 'vitest'
import { Cluster } from './cluster.ts'

const confined = { pattern: 'eu/*', copies: 1, regions: ['eu'], confined: true }
const placing = (rule: PlacementRule): PlacementChange => ({ kind: 'place', rule })

function withRule(rule: PlacementRule) {
  const cluster = new Cluster(['eu1', 'eu2', 'us1'])
  cluster.place('eu1', rule)
  return { cluster, engine: cluster.engines.get('eu1')! }
}

it.each<[PlacementChange, string | undefined]>([
  [placing({ pattern: 'eu/*', copies: 2 }), '"eu/*" were confined to eu, and are copied to us1 (us)'],
  [placing({ pattern: 'eu/de/*' }), '"eu/de/*" were confined to eu, and are copied to us1 (us)'],
  [placing({ pattern: 'eu/1', nodes: ['us1'] }), '"eu/1" were confined to eu, and are copied to us1 (us)'],
  [{ kind: 'unplace', pattern: 'eu/*' }, '"eu/*" were confined to eu, and are copied to us1 (us)'],
  [placing({ ...confined, confined: false }), '"eu/*" are no longer confined to eu'],
  [placing({ ...confined, copies: 2 }), undefined],
  [placing({ pattern: 'eu/*', nodes: ['eu2'], confined: true }), undefined],
  [placing({ pattern: '*' }), undefined],
  [{ kind: 'retire', node: 'eu2' }, undefined],
])('warns of %j in its plan, and on another node that adopts it', (change, warning) => {
  const { cluster, engine } = withRule(confined)
  const expected = warning === undefined ? [] : [`the documents of ${warning}`]
  cluster.run(1_000)
  expect(engine.plan(change).warnings).toEqual(expected)
  cluster.stop('eu2')
  cluster.change('eu1', change)
  cluster.run(1_000)
  const adopted = cluster.outputs.flatMap((each) => (each.type === 'placement' ? each.warnings : []))
  expect(adopted).toEqual([...expected, ...expected])
})

it('counts the shards that a change then moves, and changes nothing itself', () => {
  const { cluster, engine } = withRule({ pattern: 'd/*', copies: 2 })
  const before = engine.status()!
  const change = { kind: 'retire', node: 'eu2' } as const
  const shardsMoved = before.nodes.find(({ node }) => node === 'eu2')?.shards
  expect(engine.plan(change).moves).toEqual([
    { pattern: 'd/*', shards: 256, shardsMoved, copiesBefore: 2, copiesAfter: 2, regionsGained: [], regionsLost: [] },
  ])
  expect(engine.plan(placing({ pattern: 'd/*', nodes: ['us1'] })).moves).toMatchObject([
    { shardsMoved: 256, copiesBefore: 2, copiesAfter: 1, regionsLost: ['eu'] },
  ])
  expect(engine.plan(placing({ pattern: 'd/*', copies: 2, lazy: true })).moves).toEqual([])
  expect(() => engine.plan({ kind: 'unplace', pattern: 'x' })).toThrow('there is no rule')
  cluster.run(1_000)
  expect(engine.status()?.version).toBe(before.version)
})

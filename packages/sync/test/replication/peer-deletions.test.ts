/**
 * A life that somebody ends while others write to it: a document that was changed meanwhile is kept, and goes on as the
 * next life.
 */
import type { ActorId } from '@joinery/core'
import type { IncarnationKey, NodeOptions } from '@joinery/sync/replication'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { encodeTombstone, joinTombstones, readTombstone } from '../../src/replication/documents/tombstone.ts'
import { seenActorsMax } from '../../src/replication/limits.ts'
import { incarnation, Nodes } from './nodes.ts'

const successor: NonNullable<NodeOptions['successor']> = ({ document, incarnation }) => ({
  document,
  incarnation: `${incarnation}+`,
})
const next = successor(incarnation) as IncarnationKey
const afterNext = successor(next) as IncarnationKey

/** Nodes that have a document with one tag, which `a` and nobody else has ended. */
function endedByOne(names: readonly string[], options: Partial<NodeOptions> = { successor }): Nodes {
  const nodes = new Nodes(names, options)
  nodes.edit('a', 'old')
  nodes.run(2_000)
  const others = names.filter((name) => name !== 'a')
  for (const name of others)
    nodes.part(
      [name],
      [...nodes.engines.keys()].filter((other) => other !== name),
    )
  nodes.end('a')
  nodes.run(1_000)
  return nodes
}

/** Lets all nodes hear of each other, and answers what one has of a life when all have the same of it. */
function agreed(nodes: Nodes, key: IncarnationKey): unknown {
  nodes.network.heal()
  nodes.run(60_000)
  const engines = [...nodes.engines.values()]
  const snapshots = engines.map((engine) => engine.document(key)?.snapshot())
  for (const snapshot of snapshots) expect(snapshot).toEqual(snapshots[0])
  expect(new Set(engines.map((engine) => engine.status().digest)).size).toBe(1)
  for (const engine of engines)
    expect([engine.stateOf(incarnation), engine.status().unstoredBytes]).toEqual(['ended', 0])
  return nodes.tags('a', key)
}

describe('a document that is deleted', () => {
  test('is gone everywhere if the deleting node had seen all of it', () => {
    const nodes = endedByOne(['a', 'b', 'c'])
    expect(agreed(nodes, next)).toBeUndefined()
    for (const engine of nodes.engines.values()) expect(engine.stateOf(next)).toBe('absent')
  })

  test('continues with the changes of a node that was cut off', () => {
    const nodes = endedByOne(['a', 'b', 'c'])
    nodes.edit('b', 'late')
    expect(agreed(nodes, next)).toEqual(['late', 'old'])
    // Whoever had ended it confirms nothing that ends with it.
    const confirmed = nodes
      .outputs('replicated', 'b')
      .filter((output) => output.life.incarnation === incarnation.incarnation)
    expect(confirmed.map(({ by }) => by)).not.toContain('a')
    nodes.run(600_000)
    expect(nodes.engines.get('b')?.status().pushes, 'and is not told of it for ever').toBe(0)
    nodes.edit('a', 'later', next)
    nodes.edit('b', 'later still', next)
    expect(agreed(nodes, next)).toEqual(['late', 'later', 'later still', 'old'])
  })

  test('continues with the unseen changes of several nodes', () => {
    const nodes = endedByOne(['a', 'b', 'c', 'd'])
    nodes.edit('b', 'late b')
    nodes.write('c', (document) => document.change((root) => (root as never as Root).tags.remove('old')))
    nodes.edit('c', 'late c')
    nodes.edit('a', 'begun anew', next)
    expect(agreed(nodes, next)).toEqual(['begun anew', 'late b', 'late c'])
  })

  test('merges into a document of the same name that was begun elsewhere', () => {
    const nodes = new Nodes(['a', 'b'], { successor })
    nodes.part(['a'], ['b'])
    nodes.edit('a', 'of a')
    nodes.edit('b', 'of b')
    nodes.run(100)
    nodes.end('a')
    expect(agreed(nodes, next)).toEqual(['of b'])
  })

  test('continues though its next incarnation is deleted, too', () => {
    const nodes = endedByOne(['a', 'b', 'c'])
    nodes.edit('b', 'late b')
    nodes.edit('c', 'late c')
    nodes.mend(['a'], ['b'])
    nodes.run(10_000)
    expect(nodes.tags('a', next)).toEqual(['late b', 'old'])
    nodes.end('a', next)
    nodes.run(10_000)
    expect(agreed(nodes, afterNext)).toEqual(['late c', 'old'])
    for (const engine of nodes.engines.values()) expect(engine.stateOf(next)).toBe('ended')
  })

  test('is only deleted in the store once the carried-over content is durable', () => {
    const nodes = endedByOne(['a', 'b'])
    nodes.edit('b', 'late')
    nodes.run(100)
    nodes.failing.add('b')
    nodes.network.heal()
    nodes.run(5_000)
    const kinds = () => (nodes.stores.get('b') ?? []).map(({ incarnation, kind }) => [incarnation, kind])
    expect(kinds()).not.toContainEqual([incarnation.incarnation, 'end'])
    nodes.failing.clear()
    expect(agreed(nodes, next)).toEqual(['late', 'old'])
    const written = kinds().map(([incarnation, kind]) => `${incarnation} ${kind}`)
    expect(written.indexOf(`${next.incarnation} append`)).toBeGreaterThan(0)
    expect(written.indexOf(`${next.incarnation} append`)).toBeLessThan(
      written.indexOf(`${incarnation.incarnation} end`),
    )
  })

  test('is gone completely if there is no next incarnation', () => {
    const nodes = endedByOne(['a', 'b'], {})
    nodes.edit('b', 'late')
    expect(agreed(nodes, next)).toBeUndefined()
  })
})

type Root = { tags: { remove(tag: string): void } }

const actor = (index: number): ActorId => `n${index}~----------------` as ActorId
const seen = fc
  .uniqueArray(fc.tuple(fc.nat(3), fc.integer({ min: 1, max: 3 }), fc.nat(1)), { selector: ([index]) => index })
  .map((entries) =>
    entries.toSorted(([a], [b]) => a - b).map(([index, counter, check]) => ({ actor: actor(index), counter, check })),
  )
const tombstone = fc
  .record({ actor: fc.nat(2).map(actor), timeMicros: fc.nat(300), seen: fc.option(seen, { nil: undefined }) })
  .map(encodeTombstone)

describe('a tombstone', () => {
  test('has the same tombstone whatever the order of deletions', async () => {
    await fc.assert(
      fc.property(tombstone, tombstone, tombstone, (a, b, c) => {
        expect(joinTombstones(a, b)).toEqual(joinTombstones(b, a))
        expect(joinTombstones(joinTombstones(a, b), c)).toEqual(joinTombstones(a, joinTombstones(b, c)))
        expect(joinTombstones(a, a)).toBe(a)
        expect(joinTombstones(joinTombstones(a, b), b)).toEqual(joinTombstones(a, b))
      }),
    )
  })

  test.each([
    ['names the changes that were seen', seenActorsMax, seenActorsMax],
    ['covers unseen changes, with one actor more', seenActorsMax + 1, undefined],
  ])(`of ${seenActorsMax} actors %s`, (_, count, named) => {
    const entries = Array.from({ length: count }, (_, i) => ({ actor: actor(10_000 + i), counter: 1, check: 0 }))
    const bytes = encodeTombstone({ actor: actor(1), timeMicros: 1, seen: entries })
    expect(readTombstone(bytes)?.seen?.length).toBe(named)
  })
})

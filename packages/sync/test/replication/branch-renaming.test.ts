// Release test: takes over ten seconds.
/**
 * Two histories under one actor, where changes are not signed: a node whose disk was put back or copied writes under
 * dots that it used before. Each of these was a counter-example to a simpler rule.
 */
import type { NodeOptions } from '@joinery/sync/replication'
import { describe, expect, test } from 'vitest'
import { chainChangesMax } from '../../src/replication/limits.ts'
import { incarnation, Nodes } from './nodes.ts'

const folding: Partial<NodeOptions> = { limits: { foldBytesMin: 1 } }

/** Everybody wrote something, and what is on the disk of `a` was copied. */
function begun(names: readonly string[], options?: Partial<NodeOptions>): { nodes: Nodes; copy: Uint8Array[] } {
  const nodes = new Nodes(names, options)
  for (const name of names) {
    nodes.edit(name, `old ${name}`)
    nodes.run(2_000)
  }
  return { nodes, copy: nodes.stored('a') }
}

/** The disk of `a` is put back, and nobody but these hears of what it writes then. */
function copied(
  nodes: Nodes,
  copy: readonly Uint8Array[],
  tags: readonly string[],
  hearers: readonly string[] = [],
): void {
  const others = [...nodes.engines.keys()].filter((name) => name !== 'a' && !hearers.includes(name))
  nodes.part(['a', ...hearers], others)
  nodes.mend(['a'], hearers)
  nodes.restart('a', copy)
  for (const tag of tags) nodes.edit('a', tag)
  nodes.run(2_000)
}

/** Lets all nodes hear of each other, and answers what they have come to: the same bytes, in memory and stored. */
function agreed(nodes: Nodes): unknown {
  nodes.isReading = true
  nodes.network.heal()
  nodes.run(120_000)
  const snapshots = [...nodes.engines.values()].map((engine) => engine.document(incarnation)?.snapshot())
  for (const snapshot of snapshots) expect(snapshot).toEqual(snapshots[0])
  for (const engine of nodes.engines.values()) expect(engine.status().unstoredBytes).toBe(0)
  return nodes.tags('a')
}

function editAll(nodes: Nodes, node: string, ...tags: readonly string[]): void {
  for (const tag of tags) nodes.edit(node, tag)
  nodes.run(2_000)
}

describe.each([
  ['with logs', undefined],
  ['with snapshots only', folding],
])('an actor that wrote two histories, %s', (_, options) => {
  test('keeps both histories', () => {
    const { nodes, copy } = begun(['a', 'b', 'c'], options)
    editAll(nodes, 'a', 'since 1', 'since 2')
    copied(nodes, copy, ['mine 1', 'mine 2', 'mine 3'])
    expect(agreed(nodes)).toEqual(['mine 1', 'mine 2', 'mine 3', 'old a', 'old b', 'old c', 'since 1', 'since 2'])
    expect(nodes.outputs('renewed', 'a').length).toBeGreaterThan(0)
    editAll(nodes, 'a', 'later')
    expect(agreed(nodes)).toContain('later')
  })

  test('keeps one history if the actor learns of its lost changes before it writes', () => {
    const { nodes, copy } = begun(['a', 'b', 'c'], options)
    editAll(nodes, 'a', 'since 1', 'since 2', 'since 3')
    // Their logs reach no further back than what they have stored.
    for (const name of ['b', 'c']) nodes.restart(name, nodes.stored(name))
    nodes.restart('a', copy)
    nodes.run(5_000)
    editAll(nodes, 'a', 'later')
    const tags = ['later', 'old a', 'old b', 'old c', 'since 1', 'since 2', 'since 3']
    expect(agreed(nodes)).toEqual(tags)
    nodes.restart('a', nodes.stored('a'))
    expect(agreed(nodes)).toEqual(tags)
    expect(nodes.outputs('forked')).toEqual([])
  })

  test('forked before its first change', () => {
    const nodes = new Nodes(['a', 'b'], options)
    editAll(nodes, 'a', 'since')
    copied(nodes, [], ['mine 1', 'mine 2'])
    expect(agreed(nodes)).toEqual(['mine 1', 'mine 2', 'since'])
  })

  test('keeps what others wrote based on either history', () => {
    const { nodes, copy } = begun(['a', 'b', 'c'], options)
    editAll(nodes, 'a', 'since 1', 'since 2')
    editAll(nodes, 'b', 'after since')
    copied(nodes, copy, ['mine 1', 'mine 2'], ['c'])
    editAll(nodes, 'c', 'after mine')
    // It names what it removes by the dot of the branch, and says nothing of what it follows but its author's last
    // change.
    nodes.write('c', (document) => document.change((root) => (root as never as Root).tags.remove('mine 1')))
    nodes.run(2_000)
    expect(agreed(nodes)).toEqual([
      'after mine',
      'after since',
      'mine 2',
      'old a',
      'old b',
      'old c',
      'since 1',
      'since 2',
    ])
  })

  test('with three histories, each known to another node, merges all at once', () => {
    const { nodes, copy } = begun(['a', 'b', 'c', 'd'], options)
    copied(nodes, copy, ['with b 1', 'with b 2'], ['b'])
    nodes.part(['b'], ['a'])
    copied(nodes, copy, ['with c'], ['c'])
    nodes.part(['c'], ['a'])
    copied(nodes, copy, ['alone 1', 'alone 2', 'alone 3'])
    const branches = ['alone 1', 'alone 2', 'alone 3', 'with b 1', 'with b 2', 'with c']
    expect(agreed(nodes)).toEqual([...['old a', 'old b', 'old c', 'old d'], ...branches].sort())
  })

  test('merges a fork within a branch', () => {
    const { nodes, copy } = begun(['a', 'b', 'c', 'd'], options)
    editAll(nodes, 'a', 'since')
    copied(nodes, copy, ['branch'], ['b'])
    const inner = nodes.stored('a')
    editAll(nodes, 'a', 'branch, first')
    nodes.part(['b'], ['a'])
    copied(nodes, inner, ['branch, second', 'branch, second and more'], ['c'])
    const branches = ['branch', 'branch, first', 'branch, second', 'branch, second and more', 'since']
    expect(agreed(nodes)).toEqual([...['old a', 'old b', 'old c', 'old d'], ...branches].sort())
  })

  test('continues its branch long after the others have renamed it', () => {
    const { nodes, copy } = begun(['a', 'b', 'c'], options)
    editAll(nodes, 'a', 'since 1', 'since 2')
    copied(nodes, copy, ['mine 1'], ['b'])
    nodes.part(['a'], ['b'])
    nodes.mend(['b'], ['c'])
    nodes.run(30_000)
    expect(nodes.tags('b')).toEqual(nodes.tags('c'))
    editAll(nodes, 'a', 'mine 2', 'mine 3')
    expect(agreed(nodes)).toEqual(['mine 1', 'mine 2', 'mine 3', 'old a', 'old b', 'old c', 'since 1', 'since 2'])
  })
})

test.each([
  ['is resolved within the remembered changes', chainChangesMax - 1, true],
  ['is reported and stays if it is one change older', chainChangesMax, false],
])('a fork %s', (_, since, isSettled) => {
  const nodes = new Nodes(['a', 'b'])
  editAll(nodes, 'a', 'old')
  const copy = nodes.stored('a')
  for (let i = 0; i < since; i += 1) nodes.edit('a', `${i}`)
  nodes.run(5_000)
  copied(nodes, copy, ['mine'])
  nodes.network.heal()
  nodes.run(20_000)
  const digests = [...nodes.engines.values()].map((engine) => engine.status().digest)
  expect(digests[0] === digests[1]).toBe(isSettled)
  expect(nodes.outputs('forked').length).toBeGreaterThan(0)
  expect((nodes.tags('a') as string[]).includes('mine')).toBe(true)
  expect((nodes.tags('b') as string[]).length).toBe(since + (isSettled ? 2 : 1))
})

interface Root {
  readonly tags: { remove(tag: string): void }
}

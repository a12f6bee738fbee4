// Release test: many random inputs.
/** Pushes follow measured links. Anti-entropy is off, so that it cannot hide a node that gossip misses. */
import { hashKey, type NodeOptions, Roster } from '@joinery/sync/replication'
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { Context } from '../../src/replication/context.ts'
import { costOf, isClearlyWorse } from '../../src/replication/membership/link-cost.ts'
import { Links } from '../../src/replication/membership/links.ts'
import { PeerChoice } from '../../src/replication/membership/peer-choice.ts'
import { kinds } from '../../src/replication/messages/messages.ts'
import { Nodes } from './nodes.ts'

type LinkOf = (from: string, to: string) => { readonly ms: number; readonly loss?: number }

const peers = [...'abc'].flatMap((region) => [0, 1, 2, 3].map((i) => ({ node: `${region}${i}`, region })))
const names = peers.map(({ node }) => node)
const digestKey = new Uint8Array(16)
const roster = new Roster(peers, hashKey(digestKey))
const hashedGateways = [...roster.gateways('a', 'b'), ...roster.gateways('b', 'a')]
const isBetweenAB = (from: string, to: string): boolean => ['ab', 'ba'].includes(`${from[0]}${to[0]}`)

/** Starts three regions and lets them measure. `reported` collects the nodes that were sent a `links` message. */
function cluster(across: LinkOf, measures: (node: string) => boolean = () => true) {
  const nodes = new Nodes([])
  const { network } = nodes
  const reported = new Set<string>()
  const send = network.send.bind(network)
  network.send = (from, to, bytes) => {
    if (bytes[1] === kinds.links) {
      // Nodes that do not measure have nothing to report.
      expect(measures(from)).toBe(true)
      reported.add(to)
    }
    const { ms, loss = 0 } = from[0] === to[0] ? { ms: 1 } : across(from, to)
    Object.assign(network.faults, { loss, delayMs: { min: ms, max: ms } })
    send(from, to, bytes)
  }
  const limits = { antiEntropyMinMs: 1e9, antiEntropyMaxMs: 1e9 }
  for (const [i, { node, region }] of peers.entries()) {
    const random = seededRandom(i)
    nodes.open(node, { region, limits, measureLinks: measures(node), random: (bound) => random.below(bound) })
  }
  for (const node of names) for (const peer of peers) nodes.handle(node, { type: 'peer', ...peer, address: '' })
  nodes.run(200_000)
  return { nodes, reported }
}

/** Returns the longest time that an edit by one of the authors takes to reach all readers. */
function slowestMs(nodes: Nodes, authors = roster.nodesOf('a'), readers = roster.nodesOf('b')): number {
  const times = authors.map((author) => {
    nodes.run(1_000)
    const key = { document: `${nodes.schedule.nowMs}`, incarnation: 'life' }
    nodes.edit(author, 'x', key)
    for (let ms = 0; ms < 5_000; ms += 10) {
      if (readers.every((node) => nodes.tags(node, key) !== undefined)) return ms
      nodes.run(10)
    }
    return Number.POSITIVE_INFINITY
  })
  return Math.max(...times)
}

/** Region c is too far away for a detour. */
function poorGateways(poor: ReturnType<LinkOf>, affected = hashedGateways): LinkOf {
  return (from, to) => {
    if (!isBetweenAB(from, to)) return { ms: 300 }
    return affected.includes(from) || affected.includes(to) ? poor : { ms: 20 }
  }
}

test.each([
  ['slow gateways', poorGateways({ ms: 150 })],
  ['lossy gateways', poorGateways({ ms: 20, loss: 0.5 })],
  ['a slow link between two regions', (from, to) => ({ ms: isBetweenAB(from, to) ? 150 : 20 })],
] satisfies [string, LinkOf][])('pushes avoid %s', (_, links) => {
  const authors = [1, 2, 3, 4].flatMap(() => roster.nodesOf('a'))
  expect(slowestMs(cluster(links, () => false).nodes, authors)).toBeGreaterThan(150)
  expect(slowestMs(cluster(links).nodes, authors)).toBeLessThan(70)
})

test('routes follow links that change', () => {
  let links = poorGateways({ ms: 150 })
  const { nodes } = cluster((from, to) => links(from, to))
  links = poorGateways(
    { ms: 150 },
    names.filter((node) => !hashedGateways.includes(node)),
  )
  nodes.run(200_000)
  expect(slowestMs(nodes)).toBeLessThan(70)
})

test('regions stay connected when the links of all substitute gateways fail at once', () => {
  let links = poorGateways({ ms: 150 }, [...roster.gateways('a', 'b')])
  const { nodes } = cluster((from, to) => links(from, to))
  links = poorGateways({ ms: 20, loss: 1 }, roster.ranked('a', 'b').slice(2))
  expect(slowestMs(nodes)).toBeLessThan(70)
})

test.each([1, 2, 3])('all nodes are reached over random links, and only those that ask get reports (%i)', (seed) => {
  const random = seededRandom(seed)
  const delays = new Map(names.flatMap((from) => names.map((to) => [from + to, 5 + random.below(300)])))
  const measuring = names.filter(() => random.below(3) > 0)
  const { nodes, reported } = cluster(
    (from, to) => ({ ms: delays.get(from + to) as number }),
    (node) => measuring.includes(node),
  )
  expect(slowestMs(nodes, names, names)).toBeLessThan(400)
  expect([...reported].sort()).toEqual(measuring)
  expect(nodes.outputs('peer-refused')).toEqual([])
})

test('a partner behind a poor link is chosen less often, but still chosen', () => {
  const links = new Links(350)
  for (let i = 0; i < 9; i += 1) {
    const node = `a${1 + (i % 3)}`
    links.pinged(node, i, 1_000 * i)
    links.answered(node, i, 1_000 * i + (node === 'a1' ? 100 : 2))
  }
  const timesChosen = (given?: Links): number => {
    const random = seededRandom(1)
    const options = { node: 'a0', region: 'a', digestKey, random: (bound) => random.below(bound) } as NodeOptions
    const choice = new PeerChoice(new Context(options), () => roster, given)
    return Array.from({ length: 2_000 }, () => choice.partner()).filter((node) => node === 'a1').length
  }
  expect(timesChosen(links)).toBeGreaterThan(0)
  expect(timesChosen(links)).toBeLessThan(0.6 * timesChosen())
})

test('a report expires when its sender stops reporting', () => {
  const links = new Links(350)
  links.pinged('a1', 0, 0)
  links.reported('a1', [{ region: 'b', lowMs: 1, highMs: 2 }])
  expect(links.costFrom('a1', 'b')).toMatchObject({ highMs: 2 })
  for (const i of [1, 2, 3, 4]) links.pinged('a1', i, 1_000 * i)
  expect(links.costFrom('a1', 'b')).toBeUndefined()
})

test.each([
  ['too few samples', [500, 500], false],
  ['a slow handshake', [900, 40, 40], false],
  ['jitter', [30, 120, 35, 110, 130], false],
  ['a longer round trip', [80, 82, 81], true],
  ['no replies', [undefined, undefined, undefined], true],
])('whether a link is worse than one of 40 ms: %s', (_, samples, expected) => {
  expect(isClearlyWorse(costOf(samples, 700), costOf([40, 40, 40], 700))).toBe(expected)
})

/** The owners under a rule with weights, which clusters and catalogs set. */
import { seededRandom } from '@joinery/testing'
import { expect, it } from 'vitest'
import { Layout, weightsOf } from '../../../src/replication/placement/layout.ts'
import type { PlacementRule } from '../../../src/replication/placement/ports.ts'
import { formProblem } from '../../../src/replication/placement/rule-checks.ts'

const documents = Array.from({ length: 256 }, (_, i) => `d/${i}`)
const weights = weightsOf(documents)

const nodesOf = (length: number, regionOf = (_: number) => 'r') =>
  Array.from({ length }, (_, i) => ({ node: `n${10 + i}`, region: regionOf(i), isRetired: false }))

/** Returns the owners of each document. */
function ownersUnder(rule: Omit<PlacementRule, 'pattern'>, nodes: ReturnType<typeof nodesOf>) {
  const layout = new Layout({ rules: [{ pattern: 'd/*', ...rule }], removed: [], nodes }, '')
  return documents.map((document) => layout.shardOf(document).owners)
}

it('keeps the owners of version 4', () => {
  expect(ownersUnder({ copies: 2, weights }, nodesOf(5)).slice(0, 6).join(' ')).toMatchInlineSnapshot(
    `"n12,n14 n14,n13 n13,n11 n12,n10 n13,n14 n11,n10"`,
  )
})

it('gives each shard distinct owners in the same regions as without weights, and the nodes of a region equal shares', () => {
  const random = seededRandom(1)
  for (let i = 0; i < 60; i += 1) {
    const [regions, copies] = [1 + random.below(3), 1 + random.below(4)]
    const nodes = nodesOf(random.below(14), () => `r${random.below(regions)}`)
    const regionOf = (name: string) => nodes.find(({ node }) => node === name)?.region
    const [plain, even] = [ownersUnder({ copies }, nodes), ownersUnder({ copies, weights }, nodes)]
    const regionsOf = (owners: readonly string[]) => [...new Set(owners)].map(regionOf).sort()
    expect(even.map(regionsOf)).toEqual(plain.map(regionsOf))
    for (const { node, region } of nodes) {
      const inRegion = even.flat().filter((owner) => regionOf(owner) === region)
      const mean = inRegion.length / nodes.filter((each) => each.region === region).length
      expect(inRegion.filter((owner) => owner === node).length).toBeLessThanOrEqual(1.1 * mean + Math.max(...weights))
    }
  }
})

it.each([
  [6, 2],
  [6, 3],
  [12, 3],
])('divides %i nodes into %i groups that each store everything', (count, copies) => {
  const owners = ownersUnder({ copies, weights }, nodesOf(count))
  const partners = new Set(owners.filter((each) => each.includes('n10')).flat())
  const others = nodesOf(count).flatMap(({ node }) => (partners.has(node) ? [] : node))
  expect(others).toHaveLength(count / copies - 1)
  expect(owners.filter((each) => !each.some((node) => node === 'n10' || others.includes(node)))).toEqual([])
})

it.each([3, 6, 12, 24])('moves at most four times the share of a node that joins %i others', (count) => {
  const [before = [], after = []] = [count, count + 1].map((n) => ownersUnder({ copies: 2, weights }, nodesOf(n)))
  const moved = after.flatMap((owners, i) => owners.filter((node) => !before[i]?.includes(node)))
  expect(moved.length).toBeLessThanOrEqual((4 * after.flat().length) / (count + 1))
})

it('refuses weights that are not 256 small integers', () => {
  const wrong = [[], weights.with(0, -1), weights.with(0, 0.5), weights.with(0, 256), 'heavy']
  for (const each of wrong) expect(formProblem({ pattern: '*', weights: each as number[] })).toMatch(/^weights must/)
  expect(formProblem({ pattern: '*', weights })).toBeUndefined()
})

/** Compares two layouts, to tell an operator what a change does to the data. */
import { PlacementError } from './errors.ts'
import {
  allows,
  bucketsOf,
  copiesOf,
  type DeclaredNode,
  eligible,
  type Layout,
  type Placement,
  type Shard,
} from './layout.ts'
import type { PlacementPlan, PlacementRule, PlannedMove } from './ports.ts'

/** Where the documents of one pattern are under one layout. */
interface Side {
  readonly rule: PlacementRule | undefined
  /** The shard of each bucket. */
  readonly shards: readonly Shard[]
  readonly ownersOf: (shard: Shard) => readonly string[]
  readonly nodes: readonly DeclaredNode[]
}

export function planOf(before: Layout, after: Layout): PlacementPlan {
  const patterns = new Set([...before.placement.rules, ...after.placement.rules].map(({ pattern }) => pattern))
  const { nodes } = after.placement
  const sides = [...patterns]
    .sort()
    .map((pattern) => [pattern, sideOf(before, pattern, nodes), sideOf(after, pattern, nodes)] as const)
  return {
    moves: sides.map((each) => moveOf(...each)).filter(({ shardsMoved }) => shardsMoved > 0),
    warnings: sides.flatMap((each) => [warningOf(...each) ?? [], shortageOf(...each) ?? []].flat()),
  }
}

/** Throws `PLACEMENT_INVALID` if a change leaves a rule with fewer nodes than the copies that it names. */
export function requireCopies(before: Placement, after: Placement): void {
  const earlier = new Map(before.rules.map((rule) => [rule.pattern, rule]))
  for (const rule of after.rules) {
    const { pattern, copies = 0 } = rule
    const { length } = eligible(rule, after.nodes)
    const old = earlier.get(pattern)
    if (length >= copies || (old?.copies === copies && eligible(old, before.nodes).length <= length)) continue
    const remedy =
      old?.copies === copies
        ? 'add a node, lower the copies, or retire with --accept-loss'
        : 'add a node, or lower the copies'
    throw new PlacementError(
      'PLACEMENT_INVALID',
      `the documents of ${JSON.stringify(pattern)} would get only ${length} of ${copies} copies: ${remedy}`,
    )
  }
}

/** Returns the warnings of a plan. Changes of the nodes alone have none, and so are not compared. */
export function warningsOf(before: Layout, after: Layout): readonly string[] {
  const [old, next] = [before, after].map(({ placement }) => JSON.stringify(placement.rules))
  return old === next || old === '[]' ? [] : planOf(before, after).warnings
}

/** @param declared the later nodes. Those that the change declares already store the documents without a rule. */
function sideOf(layout: Layout, pattern: string, declared: readonly DeclaredNode[]): Side {
  const shards = bucketsOf(pattern).map((bucket) => layout.shardAt(pattern, bucket))
  const all = declared.filter(({ isRetired }) => !isRetired).map(({ node }) => node)
  const ownersOf = ({ rule, owners }: Shard): readonly string[] => (rule === undefined ? all : owners)
  const names = new Set([...new Set(shards)].flatMap(ownersOf))
  return { rule: shards[0]?.rule, shards, ownersOf, nodes: declared.filter(({ node }) => names.has(node)) }
}

function moveOf(pattern: string, from: Side, to: Side): PlannedMove {
  // Count in the finer division.
  const { shards } = new Set(from.shards).size > new Set(to.shards).size ? from : to
  const moved = shards.filter((_, i) => {
    const [old, next] = [from.ownersOf(from.shards[i] as Shard), to.ownersOf(to.shards[i] as Shard)]
    return old.length !== next.length || next.some((node) => !old.includes(node))
  })
  return {
    pattern,
    shards: new Set(shards).size,
    shardsMoved: new Set(moved).size,
    copiesBefore: from.ownersOf(from.shards[0] as Shard).length,
    copiesAfter: to.ownersOf(to.shards[0] as Shard).length,
    regionsGained: regionsOf(to.nodes).filter((region) => !regionsOf(from.nodes).includes(region)),
    regionsLost: regionsOf(from.nodes).filter((region) => !regionsOf(to.nodes).includes(region)),
  }
}

function warningOf(pattern: string, { rule }: Side, to: Side): string | undefined {
  if (rule === undefined || (!rule.confined && rule.regions === undefined)) return undefined
  const { nodes: _, ...regional } = rule
  const limit = rule.confined ? rule : regional
  const subject = `the documents of ${JSON.stringify(pattern)}`
  const kept = `${rule.confined ? 'confined to' : 'kept in'} ${((rule.confined && rule.nodes) || rule.regions)?.join(', ')}`
  const outside = to.nodes.filter((node) => !allows(limit, node)).map(({ node, region }) => `${node} (${region})`)
  if (outside.length > 0) return `${subject} were ${kept}, and are copied to ${outside.join(', ')}`
  return isAsStrict(to.rule, limit) ? undefined : `${subject} are no longer ${kept}`
}

/** Warns if a change leaves a rule with fewer nodes than copies. */
function shortageOf(pattern: string, from: Side, to: Side): string | undefined {
  const [before, after] = [from, to].map(({ rule, nodes }) => rule && `${nodes.length} of ${copiesOf(rule)}`)
  if (to.rule?.pattern !== pattern || to.nodes.length >= copiesOf(to.rule) || before === after) return undefined
  return `the documents of ${JSON.stringify(pattern)} get only ${after} copies, because their rule allows no more nodes`
}

/** A wider rule matters even if it moves nothing today, because a node may join. */
function isAsStrict(rule: PlacementRule | undefined, than: PlacementRule): boolean {
  if (rule === undefined || (than.confined && !rule.confined)) return false
  const isWithin = (names: readonly string[] | undefined, limit: readonly string[] | undefined): boolean =>
    limit === undefined || (names?.every((name) => limit.includes(name)) ?? false)
  return isWithin(rule.nodes, than.nodes) && (rule.nodes !== undefined || isWithin(rule.regions, than.regions))
}

function regionsOf(nodes: readonly DeclaredNode[]): string[] {
  return [...new Set(nodes.map(({ region }) => region))].sort()
}

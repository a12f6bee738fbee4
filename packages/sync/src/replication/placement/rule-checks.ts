/** Validates placement rules. Each function returns a description of the first problem, or undefined. */
import { encodeUtf8 } from '@joinery/core'
import { isWellFormed } from '@joinery/core/internal'
import { copiesOf, type DeclaredNode, eligible, SHARDS_PER_RULE, shardCount } from './layout.ts'
import { copiesMax, patternBytesMax, rulesMax, shardsMax } from './limits.ts'
import type { PlacementRule } from './ports.ts'

const PATTERN = /^(?:[^*\p{Cc}]+\*?|\*)$/u
const PROPERTIES = ['pattern', 'copies', 'regions', 'nodes', 'lazy', 'confined', 'weights']
const WEIGHT_MAX = 255

/** Checks a rule by itself. It may come from a peer or an untyped program, so its types are checked too. */
export function formProblem(rule: PlacementRule): string | undefined {
  const { pattern, regions, nodes, lazy = false, confined = false } = rule
  if (typeof pattern !== 'string' || !PATTERN.test(pattern) || !isWellFormed(pattern)) {
    return `expected a document name or a prefix followed by *, got ${JSON.stringify(pattern)}`
  }
  if (encodeUtf8(pattern).length > patternBytesMax) return `a pattern has at most ${patternBytesMax} bytes`
  if (!isNameList(regions) || !isNameList(nodes)) return 'regions and nodes must be non-empty lists of distinct names'
  if (typeof lazy !== 'boolean' || typeof confined !== 'boolean') return 'lazy and confined must be true or false'
  if (confined && regions === undefined && nodes === undefined) return 'a confined rule must name regions or nodes'
  return weightsProblem(rule.weights) ?? copiesProblem(rule)
}

function weightsProblem(weights: unknown): string | undefined {
  if (weights === undefined) return undefined
  const isWeight = (weight: number): boolean => Number.isInteger(weight) && weight >= 0 && weight <= WEIGHT_MAX
  return Array.isArray(weights) && weights.length === SHARDS_PER_RULE && weights.every(isWeight)
    ? undefined
    : `weights must be a list of ${SHARDS_PER_RULE} integers from 0 to ${WEIGHT_MAX}`
}

function copiesProblem(rule: PlacementRule): string | undefined {
  const copies = copiesOf(rule)
  const max = Math.min(copiesMax, rule.nodes?.length ?? copiesMax)
  return Number.isInteger(copies) && copies >= 1 && copies <= max
    ? undefined
    : `expected 1 to ${max} copies, got ${copies}`
}

function isNameList(names: unknown): boolean {
  if (names === undefined) return true
  if (!Array.isArray(names) || names.length === 0) return false
  return names.every((name) => typeof name === 'string') && new Set(names).size === names.length
}

/** Checks the names in a new rule. A mistyped one would otherwise put data where it must not be. */
export function namesProblem(rule: PlacementRule, declared: readonly DeclaredNode[]): string | undefined {
  const property = Object.keys(rule).find((name) => !PROPERTIES.includes(name))
  if (property !== undefined) return `a rule has no property ${JSON.stringify(property)}; use ${PROPERTIES.join(', ')}`
  const allowed = eligible(rule, declared)
  const node = rule.nodes?.find((name) => !allowed.some((each) => each.node === name))
  if (node !== undefined) return `the node ${JSON.stringify(node)} is unknown, retired or outside the rule's regions`
  const region = rule.regions?.find((name) => !allowed.some((each) => each.region === name))
  if (region !== undefined) return `no node in the region ${JSON.stringify(region)} can store the rule's documents`
  return allowed.length === 0 ? 'all nodes are retired' : undefined
}

export function sizeProblem(rules: readonly PlacementRule[]): string | undefined {
  if (rules.length > rulesMax) return `a cluster has at most ${rulesMax} rules`
  const shards = rules.reduce((sum, rule) => sum + shardCount(rule), 0)
  return shards > shardsMax ? `the rules would have ${shards} shards; the limit is ${shardsMax}` : undefined
}

/** The replicated document that holds the rules and the declared nodes. docs/protocol/placement.md has its format. */
import { type Actor, Doc, defineSchema, type JsonValue, lww, orMap, type SchemaDoc } from '@joinery/core'
import type { IncarnationKey, MemberNews, NodeId } from '../messages/messages.ts'
import type { Peer } from '../roster.ts'
import { PlacementError } from './errors.ts'
import { eligible, type Placement } from './layout.ts'
import type { PlacementChange, PlacementRule } from './ports.ts'
import { formProblem, namesProblem, sizeProblem } from './rule-checks.ts'

/** Hosts number the incarnations of their documents, so this one is never visible to users. */
export const placementKey: IncarnationKey = { document: 'placement', incarnation: 'placement' }

export function isPlacementKey({ document, incarnation }: IncarnationKey): boolean {
  return incarnation === placementKey.incarnation && document === placementKey.document
}

const COMMON = 'common'

/** Names a document of the host itself. All nodes store it whatever the rules say, and it cannot be deleted. */
export const commonKey = (document: string): IncarnationKey => ({ document, incarnation: COMMON })

export const isCommonKey = ({ incarnation }: IncarnationKey): boolean => incarnation === COMMON

const FIELDS = { rules: orMap(lww<JsonValue>()), nodes: orMap(lww<JsonValue>()), retired: orMap(lww<JsonValue>()) }
const schema = defineSchema(FIELDS)

type Write = readonly [field: keyof typeof FIELDS, key: string, value: JsonValue]

export function openPlacement(parts: readonly Uint8Array[], actor: Actor): SchemaDoc {
  const { incarnation } = placementKey
  return parts.length === 0 ? new Doc({ schema, actor, incarnation }) : Doc.load(parts, { schema, actor })
}

function fieldsOf(document: SchemaDoc) {
  return (document as unknown as Doc<typeof FIELDS>).root
}

/** Reads the placement. A value that is not a valid rule counts as a removed rule, on all nodes alike. */
export function readPlacement(document: SchemaDoc): Placement {
  const fields = fieldsOf(document)
  const rules: PlacementRule[] = []
  const removed: string[] = []
  for (const pattern of fields.rules.keys().toSorted()) {
    const value = fields.rules.getLww(pattern)
    const rule = typeof value === 'object' && value !== null ? { ...value, pattern } : undefined
    if (rule !== undefined && formProblem(rule) === undefined) rules.push(rule)
    else removed.push(pattern)
  }
  const nodes = fields.nodes
    .keys()
    .toSorted()
    .flatMap((node) => {
      const region = fields.nodes.getLww(node)
      return typeof region === 'string' ? { node, region, isRetired: fields.retired.getLww(node) === true } : []
    })
  return { rules, removed, nodes }
}

/** Adds a node or updates its region. A retired node stays retired. */
export function introduce(document: SchemaDoc, { node, region }: Peer): Uint8Array | undefined {
  return write(document, [['nodes', node, region]])
}

/** Throws `PLACEMENT_INVALID`. */
export function changePlacement(
  document: SchemaDoc,
  change: PlacementChange,
  members: readonly MemberNews[],
): Uint8Array | undefined {
  const placement = readPlacement(document)
  if (change.kind === 'place') return write(document, placing(placement, change.rule, members))
  if (change.kind === 'unplace') return write(document, unplacing(placement, change.pattern))
  return write(document, retiring(placement, change.node, change.kind === 'retire'))
}

function placing({ rules, nodes }: Placement, rule: PlacementRule, members: readonly MemberNews[]): Write[] {
  refuse(formProblem(rule))
  // Declare the members in the same change. If each declared itself, the data would move once for each of them.
  const declared = new Set(nodes.map(({ node }) => node))
  const added = members
    .filter(
      ({ node, state }) => !declared.has(node) && state !== 'left' && (state !== 'dead' || rule.nodes?.includes(node)),
    )
    .map(({ node, region }) => ({ node, region, isRetired: false }))
  const { pattern, ...settings } = rule
  refuse(namesProblem(rule, [...nodes, ...added]))
  refuse(sizeProblem([rule, ...rules.filter((each) => each.pattern !== pattern)]))
  const value = Object.fromEntries(Object.entries(settings).filter(([, each]) => each !== undefined)) as JsonValue
  return [['rules', pattern, value], ...added.map(({ node, region }): Write => ['nodes', node, region])]
}

function unplacing({ rules }: Placement, pattern: string): Write[] {
  if (!rules.some((rule) => rule.pattern === pattern)) refuse(`there is no rule for ${JSON.stringify(pattern)}`)
  return [['rules', pattern, false]]
}

function retiring({ rules, nodes }: Placement, node: NodeId, isRetired: boolean): Write[] {
  const found = nodes.find((each) => each.node === node)
  if (found === undefined) refuse(`the placement has no node ${JSON.stringify(node)}`)
  if (found?.isRetired === isRetired) return []
  for (const rule of rules) {
    const [first, second] = eligible(rule, nodes)
    if (first === found && second === undefined) {
      refuse(`${JSON.stringify(node)} is the only node for ${JSON.stringify(rule.pattern)}: change that rule first`)
    }
  }
  return [['retired', node, isRetired]]
}

function write(document: SchemaDoc, writes: readonly Write[]): Uint8Array | undefined {
  return document.change(() => {
    for (const [field, key, value] of writes) fieldsOf(document)[field].setLww(key, value)
  })
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) throw new PlacementError('PLACEMENT_INVALID', problem)
}

/** Reference model for trees: which nodes exist, and their parents. The list model covers the order of siblings. */
import { type JsonValue, type StructSpec, type Tree, tree } from '@joinery/core'
import * as fc from 'fast-check'
import { compareTimed, narrow, seenByAny, type Tagged, type Timed, type View } from '../oracle/tagged.ts'
import type { AnyModel, Model } from './model.ts'

interface Node {
  readonly id: string
}

interface JsonNode {
  readonly id: string
  readonly children: readonly JsonNode[]
}

/** Generated operations select existing nodes by number. Performed operations refer to them by id. */
export type TreeOp =
  | { readonly type: 'create' | 'move'; readonly node: number; readonly under: number; readonly before: number }
  | { readonly type: 'delete'; readonly node: number }
  | { readonly type: 'inside'; readonly node: number; readonly op: unknown }
  | { readonly type: 'put'; readonly id: string; readonly parent: string }
  | { readonly type: 'deleted'; readonly ids: readonly string[] }
  | { readonly type: 'edited'; readonly id: string; readonly op: unknown }

type Done = Extract<TreeOp, { type: 'put' | 'deleted' | 'edited' }>

const ROOT = ''
const choice = fc.nat(20)

const idsBelow = ({ id, children }: JsonNode): string[] => [id, ...children.flatMap(idsBelow)]

function put(nodes: Tree<Node>, op: TreeOp & { type: 'create' | 'move' }): Done | undefined {
  const ids = Array.from(nodes, ({ id }) => id)
  const parent = ids[op.under % (ids.length + 1)]
  const siblings = nodes.children(parent)
  const before = siblings[op.before % (siblings.length + 1)]?.id
  if (op.type === 'create')
    return { type: 'put', id: nodes.create(undefined, { parent, before }).id, parent: parent ?? ROOT }
  const id = ids[op.node % Math.max(1, ids.length)]
  if (id === undefined || before === id) return undefined
  if (parent !== undefined && nodes.pathTo(parent).some((above) => above.id === id)) return undefined
  nodes.move(id, { parent, before })
  return { type: 'put', id, parent: parent ?? ROOT }
}

function find(json: readonly JsonNode[], id: string): JsonNode | undefined {
  for (const node of json) {
    const found = node.id === id ? node : find(node.children, id)
    if (found !== undefined) return found
  }
  return undefined
}

/** The placement of a node under a parent. */
interface Placing extends Tagged<unknown>, Timed {
  readonly node: string
  readonly parent: string
}

/** Extra placements, cached per move. They pin the nodes that a cycle had displaced in the author's view. */
const confirmed = new WeakMap<object, readonly Placing[]>()

/** The number of recent placements that an author keeps per node. */
const KEPT = 4

/** Returns all placements that have not been pruned. */
function placings(view: View<Done>): Placing[] {
  const all: Placing[] = []
  /** Pruned placements, each with the id of the operation that pruned it. */
  const forgotten: [by: number, placing: Placing][] = []
  for (const tagged of view.ops) {
    const { op } = tagged
    if (op.type !== 'put') continue
    const knows = (id: number): boolean => id === tagged.id || tagged.seen.has(id)
    const own: Placing = { ...tagged, node: op.id, parent: op.parent }
    const isNew = !view.ops.some(
      (other) => tagged.seen.has(other.id) && other.op.type === 'put' && other.op.id === op.id,
    )
    for (const put of isNew ? [own] : [...confirmedBy(tagged, view), own]) {
      const seen = all.filter((other) => {
        const isGone = forgotten.some(([by, gone]) => gone === other && knows(by))
        return (
          other.node === put.node &&
          knows(Math.ceil(other.id)) &&
          !isGone &&
          !seenByAny(other, resetsSeen(view, tagged))
        )
      })
      const placing = laterThan(seen, put)
      all.push(placing)
      const parents = new Set([placing, ...seen].sort((a, b) => compareTimed(b, a)).map(({ parent }) => parent))
      const old = new Set([...parents].slice(KEPT))
      for (const other of seen) if (old.has(other.parent)) forgotten.push([tagged.id, other])
    }
  }
  return all.filter((placing) => !forgotten.some(([, gone]) => gone === placing))
}

/** Returns `put` with a timestamp that orders it after all placements in `seen`, regardless of clock skew. */
function laterThan(seen: readonly Placing[], put: Placing): Placing {
  const last = [...seen].sort((a, b) => compareTimed(b, a))[0]
  if (last === undefined) return put
  const time = last.at ?? last.time
  const isSameChange = last.actor === put.actor && last.change === put.change
  return time > put.time || (time === put.time && !isSameChange) ? { ...put, at: time + 1 } : put
}

const resetsSeen = ({ resets }: View<Done>, { seen }: Tagged<unknown>) => resets.filter(({ id }) => seen.has(id))

function confirmedBy(move: Tagged<Done>, view: View<Done>): readonly Placing[] {
  let known = confirmed.get(move.op)
  if (known === undefined) {
    const { parents, yielding } = standings({
      ...view,
      ops: view.ops.filter(({ id }) => move.seen.has(id)),
      resets: resetsSeen(view, move),
    })
    known = yielding.map((node) => ({ ...move, id: move.id - 0.5, node, parent: parents.get(node) as string }))
    confirmed.set(move.op, known)
  }
  return known
}

/** Computes each node's parent from its latest placement, ignoring the oldest placement of each cycle. */
function standings(view: View<Done>): { readonly parents: ReadonlyMap<string, string>; readonly yielding: string[] } {
  const all = placings(view).filter((placing) => !seenByAny(placing, view.resets))
  // Ignore placements under erased nodes. A node with no placement left goes to the top level.
  const left = all.filter(
    ({ parent }) => parent === ROOT || all.some(({ node }) => node === parent) || isPresent(view, parent),
  )
  const youngest = new Map<string, Placing[]>()
  for (const placing of left.sort((a, b) => compareTimed(b, a))) {
    const own = youngest.get(placing.node) ?? []
    if (!own.some(({ parent }) => parent === placing.parent)) own.push(placing)
    youngest.set(placing.node, own)
  }
  const yielding = new Set<string>()
  for (;;) {
    const parents = new Map([...youngest].map(([node, [first]]) => [node, first?.parent ?? ROOT]))
    const circle = [...parents.keys()].map((node) => circleAt(node, parents)).find((nodes) => nodes.length > 0)
    if (circle === undefined) return { parents, yielding: [...yielding] }
    const movable = circle.filter((node) => (youngest.get(node) as Placing[]).length > 1)
    const top = (node: string): Placing => (youngest.get(node) as Placing[])[0] as Placing
    const [oldest] = (movable.length > 0 ? movable : circle).sort((a, b) => compareTimed(top(a), top(b)))
    youngest.get(oldest as string)?.shift()
    yielding.add(oldest as string)
  }
}

/** Returns the cycle that contains a node, or an empty array. */
function circleAt(node: string, parents: ReadonlyMap<string, string>): string[] {
  const way = [node]
  for (let at = parents.get(node) ?? ROOT; at !== ROOT && !way.includes(at); at = parents.get(at) ?? ROOT) way.push(at)
  return parents.get(way.at(-1) as string) === node ? way : []
}

/** Whether a node has a placement or edit that no deletion, reset or later update has seen. */
function isPresent({ ops, resets }: View<Done>, id: string): boolean {
  const isDeletion = ({ op }: Tagged<Done>): boolean => op.type === 'deleted' && op.ids.includes(id)
  const updates = ops.filter(({ op }) => op.type !== 'deleted' && op.id === id)
  const later = [...ops.filter(isDeletion), ...updates, ...resets]
  return updates.some((update) => !seenByAny(update, later))
}

export function treeOf(inner: AnyModel): Model<Tree<Node>, TreeOp> {
  const evaluate = (view: View<TreeOp>): JsonValue => {
    const done = { ...view, ops: view.ops.map((tagged) => narrow(tagged, tagged.op as Done)) }
    const { parents } = standings(done)
    const ids = [...new Set(done.ops.flatMap(({ op }) => (op.type === 'deleted' ? [] : [op.id])))]
    const below = (parent: string): JsonValue[] =>
      ids
        .filter((id) => (parents.get(id) ?? ROOT) === parent)
        .flatMap((id) => {
          const children = below(id)
          if (children.length === 0 && !isPresent(done, id)) return []
          const ops = done.ops.flatMap((each) =>
            each.op.type === 'edited' && each.op.id === id ? [narrow(each, each.op.op)] : [],
          )
          return [[id, inner.evaluate({ ops, resets: view.resets, removable: true }), children]]
        })
        .sort(byId)
    return below(ROOT)
  }
  const canonical = (json: JsonValue): JsonValue =>
    (json as unknown as readonly JsonNode[])
      .map((node) => [node.id, inner.canonical(node as unknown as JsonValue), canonical(node.children as never)])
      .sort(byId)
  return {
    name: `tree(${inner.name})`,
    spec: tree(inner.spec as StructSpec) as never,
    ops: fc.oneof(
      {
        weight: 3,
        arbitrary: fc.record({ type: fc.constant('create' as const), node: choice, under: choice, before: choice }),
      },
      {
        weight: 4,
        arbitrary: fc.record({ type: fc.constant('move' as const), node: choice, under: choice, before: choice }),
      },
      { weight: 1, arbitrary: fc.record({ type: fc.constant('delete' as const), node: choice }) },
      { weight: 2, arbitrary: fc.record({ type: fc.constant('inside' as const), node: choice, op: inner.ops }) },
    ),
    perform: (nodes, op) => {
      if (op.type === 'create' || op.type === 'move') return put(nodes, op)
      const ids = Array.from(nodes, ({ id }) => id)
      const id = 'node' in op ? ids[op.node % Math.max(1, ids.length)] : undefined
      if (id === undefined) return undefined
      if (op.type === 'delete') {
        const deleted = idsBelow(find(nodes.toJSON() as never, id) as JsonNode)
        nodes.delete(id)
        return { type: 'deleted', ids: deleted }
      }
      const done: unknown = op.type === 'inside' ? inner.perform(nodes.byId(id), op.op) : undefined
      return done === undefined ? undefined : { type: 'edited', id, op: done }
    },
    evaluate,
    canonical,
    empty: [],
    blank: [],
    identified: true,
  }
}

const byId = (a: JsonValue, b: JsonValue): number => ((a as [string])[0] < (b as [string])[0] ? -1 : 1)

/** Writes nodes that are given as plain data. `tree()` brings this along, so that bundles without trees do not hold it. */
import type { JsonValue } from '../codec/json.ts'
import type { Container } from '../kernel/container.ts'
import { unmoved } from '../kernel/match-elements.ts'
import * as $ from '../kernel/members.ts'
import { jsonBy, type Rewrite, type Spec, type TreeSpec } from '../kernel/spec.ts'
import { fill } from '../types/fill.ts'

/** What is needed of a tree. */
interface Nodes extends Container, Iterable<{ readonly id: string }> {
  has(id: string): boolean
  children(id: string | undefined): { readonly id: string }[]
  create(values: Members | undefined, place: object): { readonly id: string }
  move(id: string, place: object): void
  delete(id: string): void
}

type Members = Readonly<Record<string, JsonValue | undefined>>
type NodeValue = Members & { readonly id?: string; readonly children?: readonly NodeValue[] }

export const plainNodes: TreeSpec['nodes'] = { fill: fillNodes, rewrite: rewriteNodes }

function fillNodes(tree: Container, type: Spec, nodes: JsonValue | NodeValue['children'], parent?: string): void {
  for (const { id, children, ...values } of (nodes ?? []) as readonly NodeValue[]) {
    const made = (tree as Nodes).create(undefined, { id, parent }).id
    fill(tree[$.find]?.(made) as Container, type, values as JsonValue, 'node')
    fillNodes(tree, type, children, made)
  }
}

/** Nodes are recognised by their ids. */
function rewriteNodes(container: Container, type: Spec, top: JsonValue, rewrite: Rewrite): void {
  const tree = container as Nodes
  const unlisted = new Set(Array.from(tree, ({ id }) => id))
  // Parents get their places first, so that no move closes a circle.
  const families: [parent: string | undefined, children: readonly NodeValue[]][] = [
    [undefined, top as readonly NodeValue[]],
  ]
  for (const [parent, nodes] of families) {
    const staying = inPlace(tree.children(parent), nodes)
    let before: string | undefined
    for (const [index, { id, children = [], ...values }] of [...nodes.entries()].reverse()) {
      const place = { parent, before }
      if (id === undefined || !tree.has(id)) before = tree.create(values, { id, ...place }).id
      else {
        const record = tree[$.find]?.(id) as Container
        if (!staying.has(index)) tree.move(id, place)
        rewrite(record, type, jsonBy(type, record), values as JsonValue)
        unlisted.delete(id)
        before = id
      }
      families.push([before, children])
    }
  }
  for (const id of unlisted) tree.delete(id)
}

/** The indices of the nodes that need not move. */
function inPlace(present: readonly { readonly id: string }[], nodes: readonly NodeValue[]): Set<number> {
  const origins = new Map(present.map(({ id }, from) => [id as string | undefined, { from }]))
  return new Set(unmoved(nodes.map(({ id }) => origins.get(id))))
}

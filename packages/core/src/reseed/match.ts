/** Finds the records that a seed or migration has made among those of the stored document, by their content. */
import type { ActorId } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import { gapsOf } from '../diff/gaps.ts'
import { unmoved } from '../diff/order.ts'
import { commonPairs, type Pair, uniqueKeys } from '../diff/sequence.ts'
import * as $ from '../kernel/members.ts'
import type { Target } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import { WritesSince } from '../repeat/writes.ts'
import type { Tree } from '../types/tree.ts'
import type { TreeNode } from '../types/tree-shape.ts'

export interface Item {
  readonly id: string
  /** Undefined for a plain value. */
  readonly container: Target | undefined
  readonly value: unknown
}

/** Tells the content of seeds, or of migrations, from what people have written. */
export interface Origin {
  isAuthor(actor: ActorId): boolean
  /** Whether it has made the element or node with this id. */
  isMade(id: string): boolean
  /** Returns a value as JSON without the ids that it has made. */
  withoutIds(value: unknown): string
}

export const itemOf = (id: string, container: Target | undefined): Item => ({
  id,
  container,
  value: container?.toJSON(),
})

export function elementsOf(list: Target | undefined): Item[] {
  const values = list?.toJSON() as readonly JsonValue[]
  return list?.ids().map((id, i) => ({ id, container: list[$.find](i), value: values[i] })) ?? []
}

/** Returns the visible nodes, each before its children. */
export function nodesOf(tree: Tree): TreeNode[] {
  const [nodes, left] = [[] as TreeNode[], tree[$.shape].root.children.toReversed()]
  for (let node = left.pop(); node; node = left.pop()) {
    nodes.push(node)
    for (const child of node.children.toReversed()) left.push(child)
  }
  return nodes
}

/** A string in a record, such as its title. */
interface Label {
  readonly key: string
  /** Whether somebody has changed it since it was made. */
  readonly isChanged: boolean
}

function labelsOf(origin: Origin, container: Target | undefined, value: unknown, path = ''): Label[] {
  const { isAuthor, isMade, withoutIds } = origin
  const tag = container?.[$.tag]
  if (typeof value === 'string') {
    const later = new WritesSince({ known: (actor) => (isAuthor(actor) ? Infinity : 0) })
    const isChanged = !!container && (tag === tags.text ? !container.ids().every(isMade) : later.has(container))
    return value ? [{ key: path + withoutIds(value), isChanged }] : []
  }
  // Nested collections are contents of a record, and do not name it.
  if (Array.isArray(value) || (path && tag === tags.ormap)) return []
  return Object.entries(value ?? {}).flatMap(([name, inner]) =>
    labelsOf(origin, tag === tags.lww ? container : container?.[$.find]?.(name), inner, `${path}/${name}`),
  )
}

/**
 * Returns the counterpart of each own item that has one.
 * @param isKept whether an own item survived the edits. Otherwise its counterpart will be deleted, so it must be sure.
 */
export function match(
  own: readonly Item[],
  stored: readonly Item[],
  isKept: (id: string) => boolean,
  origin: Origin,
): Map<Item, Item> {
  const { isMade, withoutIds } = origin
  const found = new Map<Item, Item>()
  const taken = new Set<Item>()
  const pair = (a: Item | undefined, b: Item | undefined): void => {
    if (!a || !b || found.has(a) || taken.has(b) || !(isKept(a.id) || isMade(b.id))) return
    found.set(a, b)
    taken.add(b)
  }
  const labels = new Map([...own, ...stored].map((item) => [item, labelsOf(origin, item.container, item.value)]))
  const keysOf = (item: Item): string[] => labels.get(item)?.map(({ key }) => key) ?? []
  const contentOf = ({ value }: Item): string => withoutIds(value)
  const pairUnique = (candidates: readonly Item[], keys: (item: Item) => string[]): void => {
    const others = byUniqueKey(candidates, keys)
    for (const [key, item] of byUniqueKey(own, keys)) pair(item, others.get(key))
  }
  const made = stored.filter(({ id }) => isMade(id))
  // Two seeds that wrote equal records, such as empty rows, differ only in what was edited since.
  const areAlike = (a: Item, b: Item | undefined): boolean =>
    labels.get(b as Item)?.every(({ key, isChanged }) => (isChanged && isKept(a.id)) || keysOf(a).includes(key)) ??
    false
  const pairInGaps = (): void => {
    for (const gap of gapsOf(own, made, ascendingPairs(own, made, found))) {
      const [a, b] = [gap.a.filter((item) => !found.has(item)), gap.b.filter((item) => !taken.has(item))]
      if (a.length === b.length) for (const [i, item] of a.entries()) if (areAlike(item, b[i])) pair(item, b[i])
    }
  }

  pairUnique(made, (item) => [contentOf(item)])
  pairUnique(made, keysOf)
  pairInGaps()
  for (const [i, k] of commonPairs(own.map(contentOf), made.map(contentOf))) pair(own[i], made[k])
  // Finds what another device has brought along, and the records of a document that began without a seed.
  pairUnique(stored, (item) => [`${keysOf(item)}` || contentOf(item)])
  return found
}

function byUniqueKey(items: readonly Item[], keysOf: (item: Item) => string[]): Map<string, Item | undefined> {
  const entries = items.flatMap((item) => keysOf(item).map((key) => ({ key, item })))
  return new Map(Array.from(uniqueKeys(entries.map(({ key }) => key)), ([key, i]) => [key, entries[i]?.item]))
}

/** Returns the indices of the paired items, without those that have moved. */
export function ascendingPairs(own: readonly Item[], stored: readonly Item[], found: ReadonlyMap<Item, Item>): Pair[] {
  const indices = new Map<Item | undefined, number>(stored.map((item, k) => [item, k]))
  const pairs = own.map((item, i): Pair => [i, indices.get(found.get(item)) ?? -1]).filter(([, k]) => k >= 0)
  return unmoved(pairs.map(([, from]) => ({ from }))).map((i) => pairs[i] as Pair)
}

/** Matches nodes after an edit to nodes before it: by step mapping, or by content if the steps replaced them. */

import { pushTo } from '@joinery/core/internal'
import { ascending, diff } from '@joinery/core/internal/diff'
import type { Node } from 'prosemirror-model'
import type { StepMap } from 'prosemirror-transform'
import type { Leaf, Located } from '../layout/leaves.ts'
import { unitsOf } from '../layout/units.ts'
import { isTable } from '../render/tables.ts'
import { rearrangedCells } from './rearranged.ts'

/** The old leaves that supply a leaf's start and end. They differ after a join; after a split, one is missing. */
export interface Origin {
  readonly head?: Leaf | undefined
  readonly tail?: Leaf | undefined
  readonly isMoved?: boolean
}

/** The leaves that an edit may have changed, and unchanged neighbours on both sides. */
export interface Window {
  readonly before: readonly Leaf[]
  readonly changed: readonly Leaf[]
  readonly behind: readonly Leaf[]
}

export const leavesIn = ({ before, changed, behind }: Window): Leaf[] => [...before, ...changed, ...behind]

const endOf = ({ node, pos }: Located): number => pos + node.nodeSize - 1

export class Origins {
  readonly #leaves = new Map<Leaf, Origin>()
  readonly #containers = new Map<Located, Located>()
  readonly #pulled = new Map<Leaf, Leaf>()
  /** Old nodes that have already been matched. */
  readonly #taken = new Set<Located | undefined>()

  constructor(old: Window, next: Window, maps: readonly StepMap[]) {
    for (const side of ['before', 'behind'] as const) {
      for (const [i, leaf] of next[side].entries()) this.#pairParents(leaf, old[side][i] as Leaf)
    }
    this.#followSteps(old.changed, next.changed, maps.filter(movesTokens).reverse())
    this.#followCells(old.changed, next.changed)
    this.#followCleared(old.changed, next.changed)
    this.#compareContent(old.changed, next.changed)
    this.#followIds(old.changed, next.changed)
    for (const [leaf, { head, tail }] of this.#leaves) this.#pairParents(leaf, (head ?? tail) as Leaf)
    for (const [leaf, { head, isMoved }] of this.#leaves) if (head && !isMoved) this.#pairRebuilt(leaf, head)
  }

  ofLeaf(leaf: Leaf): Origin {
    return this.#leaves.get(leaf) ?? {}
  }

  /** Returns the old leaf whose trailing text a step moved into `leaf` because the two could not be joined. */
  pulledInto(leaf: Leaf): Leaf | undefined {
    return this.#pulled.get(leaf)
  }

  ofContainer(container: Located): Located | undefined {
    return this.#containers.get(container)
  }

  #pairLeaf(leaf: Leaf, origin: Origin): void {
    if (origin.head === undefined && origin.tail === undefined) return
    this.#leaves.set(leaf, origin)
    this.#taken.add(origin.head).add(origin.tail)
  }

  #pairContainer(container: Located, origin: Located | undefined): void {
    if (origin === undefined || this.#containers.has(container) || this.#taken.has(origin)) return
    this.#containers.set(container, origin)
    this.#taken.add(origin)
  }

  #pairParents({ parents }: Leaf, origin: Leaf): void {
    for (const [depth, parent] of parents.entries()) {
      const former = origin.parents[depth]
      if (former?.node.type === parent.node.type) this.#pairContainer(parent, former)
    }
  }

  /** Pairs containers that were replaced by ones of another type, or at another depth. */
  #pairRebuilt({ parents }: Leaf, origin: Leaf): void {
    const shift = origin.parents.length - parents.length
    for (const [depth, parent] of parents.entries()) {
      const former = origin.parents[depth + shift]
      if (shift === 0 || former?.node.type === parent.node.type) this.#pairContainer(parent, former)
    }
  }

  /** Pairs a deleted container with an inserted one that has the same `id` attribute, even at a different depth. */
  #followIds(old: readonly Leaf[], next: readonly Leaf[]): void {
    const named = (leaves: readonly Leaf[]): Located[] =>
      leaves.flatMap(({ parents }) => parents.filter(({ node }) => node.attrs.id && !node.type.spec.tableRole))
    const byId = new Map(named(old).map((parent) => [parent.node.attrs.id, parent]))
    for (const parent of named(next)) this.#pairContainer(parent, byId.get(parent.node.attrs.id))
  }

  #followCells(old: readonly Leaf[], next: readonly Leaf[]): void {
    if (this.#leaves.size > 0) return
    const pairs = rearrangedCells(old, next)
    const staying = ascending(pairs.map(([, former]) => former.index))
    for (const [leaf, former] of pairs) {
      this.#pairLeaf(leaf, { head: former, tail: former, isMoved: !staying.has(former.index) })
      this.#pairRebuilt(leaf, former)
    }
  }

  /** Matches the empty paragraph of a cleared table cell to the cell's old first text block. */
  #followCleared(old: readonly Leaf[], next: readonly Leaf[]): void {
    const added = next.filter((leaf) => !this.#leaves.has(leaf))
    if (!added.every(({ node }) => node.isTextblock && isEmpty(node))) return
    const free = old.filter((leaf) => leaf.node.isTextblock && !this.#taken.has(leaf))
    const firsts = new Map(free.reverse().map((leaf) => [leaf.parents.at(-1), leaf]))
    for (const leaf of added) {
      const [table, , cell] = leaf.parents.slice(-3)
      const origin = table && isTable(table.node.type) && cell?.node.childCount === 1 && this.ofContainer(cell)
      if (origin) this.#pairLeaf(leaf, { head: firsts.get(origin), tail: firsts.get(origin) })
    }
  }

  #followSteps(old: readonly Leaf[], next: readonly Leaf[], backwards: readonly StepMap[]): void {
    const former = (token: number): number => backwards.reduce(tokenBefore, token)
    const byStart = new Map(old.map((leaf) => [leaf.pos, leaf]))
    const byEnd = new Map(old.map((leaf) => [endOf(leaf), leaf]))
    for (const leaf of next) {
      const [head, tail] = [byStart.get(former(leaf.pos)), byEnd.get(former(endOf(leaf)))]
      this.#pairLeaf(leaf, { head, tail })
      const source = tail || isEmpty(leaf.node) ? undefined : byEnd.get(former(endOf(leaf) - 1) + 1)
      if (source && source !== head) this.#pulled.set(leaf, source)
    }
    for (const [i, leaf] of next.entries()) this.#followPushedItem(leaf, next[i - 1])
    const containers = new Map(old.flatMap(({ parents }) => parents).map((parent) => [parent.pos, parent]))
    for (const parent of new Set(next.flatMap(({ parents }) => parents))) {
      this.#pairContainer(parent, containers.get(former(parent.pos)))
    }
  }

  /** After Enter at the start of a list item, pairs the old item with the new item that holds its text. */
  #followPushedItem(leaf: Leaf, previous: Leaf | undefined): void {
    const { tail } = this.ofLeaf(leaf)
    if (!previous || !isEmpty(previous.node) || isEmpty(leaf.node) || this.ofLeaf(previous).head !== tail) return
    const [item, empty, former] = [leaf, previous, tail].map((each) => each?.parents.at(-1))
    if (item && empty?.node.childCount === 1 && item.node.type === former?.node.type) this.#pairContainer(item, former)
  }

  /** Pairs the remaining leaves in three passes: equal leaves in order, moved leaves, then one-for-one replacements. */
  #compareContent(old: readonly Leaf[], next: readonly Leaf[]): void {
    if (old.every((leaf) => this.#taken.has(leaf))) return
    const isFree = (former: Leaf, leaf: Leaf): boolean =>
      !this.#taken.has(former) && !this.#leaves.has(leaf) && isEmptyCell(former) === isEmptyCell(leaf)
    const pairInOrder = (from: number, to: number, nextFrom: number): void => {
      for (const [i, former] of old.slice(from, to).entries()) {
        const leaf = next[nextFrom + i] as Leaf
        const isAlike = former.node.type === leaf.node.type && isEmpty(former.node) === isEmpty(leaf.node)
        if (isAlike && isFree(former, leaf)) this.#pairLeaf(leaf, { head: former, tail: former })
      }
    }
    const hunks = diff(old, next, (a, b) => this.ofLeaf(b).head === a || (isFree(a, b) && a.node.eq(b.node)))
    for (const [i, { from }] of [...hunks, { from: old.length }].entries()) {
      pairInOrder(hunks[i - 1]?.to ?? 0, from, hunks[i - 1]?.nextTo ?? 0)
    }
    this.#findMoves(old, next)
    for (const { from, to, nextFrom, nextTo } of hunks)
      if (to - from === nextTo - nextFrom) pairInOrder(from, to, nextFrom)
  }

  #findMoves(old: readonly Leaf[], next: readonly Leaf[]): void {
    const keyOf = (leaf: Leaf): string =>
      JSON.stringify([leaf.node.type.name, leaf.node.attrs, unitsOf(leaf.node), isEmptyCell(leaf)])
    const deleted = new Map<string, Leaf[]>()
    for (const leaf of old.toReversed()) if (!this.#taken.has(leaf)) pushTo(deleted, keyOf(leaf), leaf)
    for (const leaf of next) {
      const former = this.#leaves.has(leaf) ? undefined : deleted.get(keyOf(leaf))?.pop()
      this.#pairLeaf(leaf, { head: former, tail: former, isMoved: true })
    }
  }
}

const isEmpty = (node: Node): boolean => node.childCount === 0

/** Detects an empty table cell. When a table replaces an empty paragraph, no cell may match that paragraph. */
export const isEmptyCell = ({ node, parents }: Leaf): boolean =>
  node.isTextblock && isEmpty(node) && parents.some((parent) => isTable(parent.node.type))

/** Returns false for steps that only swap tokens one for one, such as a change to a node's type or attributes. */
function movesTokens(map: StepMap): boolean {
  let moves = false
  map.forEach((from, to, nextFrom, nextTo) => {
    moves ||= to - from !== 1 || nextTo - nextFrom !== 1
  })
  return moves
}

/** Maps a token's position back through a step. Returns NaN if the step inserted the token. */
function tokenBefore(token: number, map: StepMap): number {
  let former = token
  map.forEach((_from, to, nextFrom, nextTo) => {
    if (token >= nextTo) former = token - nextTo + to
    else if (token >= nextFrom) former = Number.NaN
  })
  return former
}

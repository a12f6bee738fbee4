/** Positions each concurrently added line after the line it originally followed, even if that line has moved. */
import type { ActorId, PlacedBlock } from '@joinery/core'
import { sharedDepth } from '../rich-text/block-kinds.ts'
import type { Line } from '../rich-text/flat-text.ts'
import type { Identified } from '../rich-text/identified.ts'

/** The states of one rich text before and after "late" changes: client changes concurrent with an HTTP request. */
export interface Moments {
  /** The author's state before the late changes. */
  readonly base: Identified
  /** The author's state after the late changes. */
  readonly author: Identified
  /** The server's state before it applied the late changes. */
  readonly server: Identified
  /** The server's state after it applied the late changes. */
  readonly merged: Identified
  readonly isServer: (actor: ActorId) => boolean
}

type Placed = Line<PlacedBlock>

const isIn = (line: Line | undefined, container: unknown): boolean =>
  line !== undefined && (container === undefined || line.block.inside.some(({ ref }) => ref === container))

/** Returns the lines of `merged`, with the author's added lines moved to their intended positions. */
export function withAddedLines(moments: Moments): Placed[] {
  const { base, author, merged } = moments
  const added = author.lines.flatMap((line) => {
    const isNew = !author.isLoose(line) && base.lineWith(author, line.start) === undefined
    const now = isNew ? merged.lineWith(author, line.start) : undefined
    return now === undefined ? [] : [{ line, now }]
  })
  const waiting = new Set(added.map(({ now }) => now))
  const order = merged.lines.filter((line) => !waiting.has(line))
  const containers = new Set(order.flatMap(({ block }) => block.inside.map(({ ref }) => ref)))
  for (const { line, now } of added) {
    const depth = now.block.inside.findLastIndex(({ ref }) => containers.has(ref)) + 1
    order.splice(indexFor(line, { parent: now.block.inside[depth - 1]?.ref, depth, order }, moments), 0, now)
    for (const { ref } of now.block.inside) containers.add(ref)
  }
  return order
}

interface Target {
  /** The line's innermost container that also holds other lines; undefined for the top level. */
  readonly parent: unknown
  /** The nesting depth of `parent`; 0 for the top level. */
  readonly depth: number
  readonly order: readonly Placed[]
}

/**
 * Returns where to insert a line: after the nearest preceding sibling that still exists, and after any lines that
 * replaced deleted siblings.
 */
function indexFor(line: Line, target: Target, { base, author, merged }: Moments): number {
  const { parent, order } = target
  const within = isIn(line, parent) ? parent : undefined
  let sibling: Placed | undefined
  let before = line.index - 1
  for (; isIn(author.lines[before], within); before -= 1) {
    sibling = merged.lineEnding(author, author.lines[before] as Line)
    if (isIn(sibling, parent)) break
    sibling = undefined
  }
  let at = sibling ? indexBehind(sibling, target) : order.findIndex((each) => isIn(each, parent))
  const isReplacement = (each: Placed | undefined): each is Placed =>
    each !== undefined && isIn(each, parent) && [base, author].every((then) => !then.lineEnding(merged, each))
  if (before < line.index - 1)
    for (let next = order[at]; isReplacement(next); next = order[at]) at = indexBehind(next, target)
  return Math.max(0, at)
}

/** Returns the index just after the block or container that holds `line` at the target depth. */
function indexBehind(line: Placed, { depth, order }: Target): number {
  let at = order.lastIndexOf(line) + 1
  while (sharedDepth(line.block.inside, order[at]?.block.inside ?? []) > depth) at += 1
  return at
}

/** Keeps the blocks that a request has prepended in front of those that the author has added to the first block. */
export function withPrependedFirst(order: readonly Placed[], moments: Moments): readonly Placed[] {
  const { base, author, server, merged, isServer } = moments
  const count = server.lines.findIndex((line) => [base, author].some((then) => then.lineEnding(server, line)))
  if (count < 1 || server.lines[count]?.block.from !== 0 || base.lines[0]?.block.from !== 0) return order
  const lines = server.lines.slice(0, count)
  const container = server.lines[count]?.block.inside[0]?.ref
  const isApart = ({ start, block }: Placed): boolean =>
    isServer(server.actorOf(start)) && (container === undefined || block.inside[0]?.ref !== container)
  if (!lines.every(isApart)) return order
  const prepended = new Set(lines.flatMap(({ start }) => merged.lineWith(server, start) ?? []))
  return [...prepended, ...order.filter((line) => !prepended.has(line))]
}

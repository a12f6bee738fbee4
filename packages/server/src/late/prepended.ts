/**
 * The first block has no marker, so blocks that a request puts before it share the start of the text with it. What a late
 * author has typed there can land before them, and the type that the author has given the first block covers them, too.
 */
import type { Block, PlacedBlock, RichText } from '@joinery/core'
import { unitsOf } from '@joinery/core/internal'
import { mergeHead } from '../rich-text/attributes.ts'
import { contentOf, type Line, range } from '../rich-text/flat-text.ts'
import type { Identified } from '../rich-text/identified.ts'
import type { Moments } from './added-lines.ts'

type Placed = Line<PlacedBlock>

/**
 * Puts the blocks that a request has prepended before all that the late author has written. Writing the request's text
 * again leaves the author's units where further typing expects them.
 * @returns the number of blocks that now precede the author's first one; undefined if the text was left alone.
 */
export function restorePrepended(target: RichText, moments: Moments): number | undefined {
  const { author, server, merged, isServer } = moments
  const former = formerFirst(moments)
  const now = former && merged.lineWith(server, former.start)
  if (former === undefined || now === undefined) return undefined
  const prepended = server.lines.slice(0, former.index).map(({ block }) => block)
  // Each marker but the first is a unit of the stored text.
  const ids = server.ids.slice(1, former.start + 1)
  // Whoever has typed in these blocks may still be doing so, and needs their units.
  const canRewrite = range(1, former.start).every((unit) => isServer(server.actorOf(unit)))
  if (canRewrite && now.block.runs.length === 0 && author.lines.every(({ block }) => block.from > 0)) {
    // The author has deleted the first block, which hides only as long as it is the first.
    target.replaceIds(undefined, ids, '')
    target.replace(0, 0, prepended)
    return 0
  }
  const own = range(1, now.start).filter((unit) => author.lineWith(merged, unit) !== undefined)
  const splits = own.filter((unit) => merged.runAt(unit) === undefined).length
  if (!isInStoredOrder(merged, now.index) || !isInStoredOrder(author, splits)) return undefined
  if (own.length > 0) {
    if (!canRewrite) return undefined
    target.replaceIds(undefined, ids, '')
    target.insert(0, `${prepended.map(unitsOf).join('\n')}\n`)
  }
  const following = target.slice(former.index, former.index + splits + 1)
  const wanted = [...prepended, ...following.map((block, i) => withOwnHead(block, i, former.block, moments))]
  target.replace(0, wanted.length, wanted)
  return prepended.length
}

/** A line of the author, with the type and containers that either side has given the first block. */
function withOwnHead(block: Block, index: number, sent: Block, { base, author }: Moments): Block {
  const [first, written] = [(base.lines[0] as Placed).block, (author.lines[index] as Placed).block]
  const { type, attrs = {} } = mergeHead(first, written, sent)
  const isWrapped = written.inside.at(-1)?.ref !== first.inside.at(-1)?.ref
  return { ...block, type, attrs, inside: (isWrapped ? written : sent).inside }
}

/** Blocks before a first one that is in a container were moved there, so they only need to be moved again. */
export function withPrependedFirst(order: readonly Placed[], moments: Moments): readonly Placed[] {
  const { base, author, server, merged, isServer } = moments
  const count = server.lines.findIndex((line) => [base, author].some((then) => then.lineEnding(server, line)))
  if (count < 1 || server.lines[count]?.block.from !== 0 || base.lines[0]?.block.from !== 0) return order
  const lines = server.lines.slice(0, count)
  const container = server.lines[count]?.block.inside[0]?.ref
  const isApart = ({ start, block }: Placed): boolean =>
    isServer(server.actorOf(start)) && block.inside[0]?.ref !== container
  if (container === undefined || !lines.every(isApart)) return order
  const prepended = new Set(lines.flatMap(({ start }) => merged.lineWith(server, start) ?? []))
  return [...prepended, ...order.filter((line) => !prepended.has(line))]
}

/** The line of `server` that was the first one of `base`, if a request has put only new blocks before it. */
function formerFirst({ base, server, isServer }: Moments): Placed | undefined {
  const line = firstLineIn(server, base)
  if (line === undefined || line.index === 0 || !isInStoredOrder(server, line.index)) return undefined
  const isNew = range(1, line.start + 1).every((unit) => base.lineWith(server, unit) === undefined)
  return isNew && isServer(server.actorOf(line.start)) ? line : undefined
}

/** Finds the first line of `base` by its text, or an empty one by the line behind it. */
function firstLineIn(server: Identified, base: Identified): Placed | undefined {
  const [first, second] = base.lines
  if (first?.block.from !== 0) return undefined
  if (first.block.runs.length > 0) {
    const kept = contentOf(first).find((unit) => server.lineWith(base, unit) !== undefined)
    return kept === undefined ? undefined : server.lineWith(base, kept)
  }
  const next = second && server.lineWith(base, second.start)
  const line = next && server.lines[next.index - 1]
  return line?.block.runs.length === 0 ? line : undefined
}

/** Whether the lines up to one begin the stored text, and show as it has them. */
function isInStoredOrder({ lines }: Identified, last: number): boolean {
  return lines.slice(0, last + 1).every(({ block, start }) => block.from === start)
}

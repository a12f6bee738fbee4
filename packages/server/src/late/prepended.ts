/**
 * Resolves conflicts between blocks prepended over HTTP and text typed concurrently at the start. The first block has
 * no marker, so both insert at one position. The new blocks may then follow the typed text or get the wrong type.
 */
import type { Block, PlacedBlock, RichText } from '@joinery/core'
import { unitsOf } from '@joinery/core/internal'
import { mergeHead } from '../rich-text/attributes.ts'
import { contentOf, type Line, range } from '../rich-text/flat-text.ts'
import type { Identified } from '../rich-text/identified.ts'
import type { Moments } from './added-lines.ts'

type Placed = Line<PlacedBlock>

/**
 * Puts an HTTP request's prepended blocks back in front of a concurrent author's text. Rewrites the request's text
 * rather than the author's, whose character ids must stay valid for further typing.
 * @returns the number of blocks that now precede the author's first one; undefined if nothing was changed.
 */
export function restorePrepended(target: RichText, moments: Moments): number | undefined {
  const { author, server, merged, isServer } = moments
  const former = formerFirst(moments)
  const now = former && merged.lineWith(server, former.start)
  if (former === undefined || now === undefined) return undefined
  const prepended = server.lines.slice(0, former.index).map(({ block }) => block)
  // Every block marker except the first is a character of the stored text.
  const ids = server.ids.slice(1, former.start + 1)
  // Do not rewrite blocks that a client has typed in: its further edits depend on their character ids.
  const canRewrite = range(1, former.start).every((unit) => isServer(server.actorOf(unit)))
  if (canRewrite && now.block.runs.length === 0 && author.lines.every(({ block }) => block.from > 0)) {
    // The author deleted the first block. Reinsert the new blocks, since it stays hidden only if it is stored first.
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

/** Gives a block the first block's type, attributes and containers, merging the author's and the request's changes. */
function withOwnHead(block: Block, index: number, sent: Block, { base, author }: Moments): Block {
  const [first, written] = [(base.lines[0] as Placed).block, (author.lines[index] as Placed).block]
  const { type, attrs = {} } = mergeHead(first, written, sent)
  const isWrapped = written.inside.at(-1)?.ref !== first.inside.at(-1)?.ref
  return { ...block, type, attrs, inside: (isWrapped ? written : sent).inside }
}

/** Moves prepended blocks to the front if the original first block is in a container. This needs no text rewrite. */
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

/** Finds the first line of `base` in `server`. Returns it only if all blocks before it were prepended by a request. */
function formerFirst({ base, server, isServer }: Moments): Placed | undefined {
  const line = firstLineIn(server, base)
  if (line === undefined || line.index === 0 || !isInStoredOrder(server, line.index)) return undefined
  const isNew = range(1, line.start + 1).every((unit) => base.lineWith(server, unit) === undefined)
  return isNew && isServer(server.actorOf(line.start)) ? line : undefined
}

/** Finds the first line of `base` in `server` by its text or, if it is empty, by the following line. */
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

/** Whether the lines up to index `last` are displayed at the same positions as in the stored text. */
function isInStoredOrder({ lines }: Identified, last: number): boolean {
  return lines.slice(0, last + 1).every(({ block, start }) => block.from === start)
}

/**
 * Matches the blocks and containers of two versions of a rich text. Ids alone are not enough: Automerge's blocks have
 * none, and y-prosemirror creates an element again to change its type, and exchanges the texts of two to move them.
 */
import { type Block, type JsonValue, textDifference } from '@joinery/core'
import { matchElements, pushTo } from '@joinery/core/internal'
import { ascending } from '@joinery/core/internal/diff'
import { isInTable, type SourceBlock } from './outline.ts'

/** Maps the index of each surviving block to its earlier index, with the most certain matches first. */
export type Origins = ReadonlyMap<number, number>

type Blocks = readonly SourceBlock[]

const wordsOf = ({ units }: SourceBlock): string[] => units.match(/[\p{L}\p{N}]+/gu) ?? []

export function matchBlocks(before: Blocks, after: Blocks): Origins {
  const origins = new Map<number, number>()
  const taken = new Set<number>()
  const pairBy = (keyOf: (block: SourceBlock) => string | undefined): void => {
    const earlier = uniqueIndices(before, keyOf)
    for (const [key, to] of uniqueIndices(after, keyOf)) {
      const from = earlier.get(key)
      if (from === undefined || taken.has(from) || origins.has(to)) continue
      origins.set(to, from)
      taken.add(from)
    }
  }
  pairBy(({ id, units }) => id && `${id} ${units}`)
  // In a table, a value that appears in another cell has usually been typed there.
  pairBy((block) => (wordsOf(block).length > 0 && !isInTable(block) ? block.units : undefined))
  pairBy(({ id }) => id)

  const similar = matchElements(
    before.map((block, from) => (taken.has(from) ? { uuid: from } : contentOf(block))),
    after.map((block, to) => (origins.has(to) ? { uuid: origins.get(to) as number } : contentOf(block))),
  )
  const staying = ascending(similar.flatMap((origin) => origin?.from ?? []))
  for (const [to, origin] of similar.entries()) {
    if (origin && staying.has(origin.from) && !(origin.replaces && after[to]?.id)) origins.set(to, origin.from)
  }
  return origins
}

/** Returns the sources of each block. A pair extends over unmatched neighbours that have given or taken its text. */
export function withSplitsAndJoins(before: Blocks, after: Blocks, origins: Origins): number[][] {
  const sources = after.map((_, to) => [origins.get(to) ?? []].flat())
  const taken = new Set(origins.values())
  for (const [to, from] of [...origins].sort(([a], [b]) => a - b)) {
    const [was, now] = [before[from], after[to]] as [SourceBlock, SourceBlock]
    const own = [from]
    for (const step of [-1, 1]) {
      for (let i = to + step; sources[i]?.length === 0 && isPartOf(was, now, after[i]); i += step) sources[i] = own
      for (let i = from + step; !taken.has(i) && isPartOf(now, was, before[i]); i += step) {
        taken.add(i)
        own.push(i)
      }
    }
    sources[to] = own.sort((a, b) => a - b)
  }
  return sources
}

/** Whether `part` has the text of `whole` that `sibling` lacks. */
function isPartOf(whole: SourceBlock, sibling: SourceBlock, part: SourceBlock | undefined): boolean {
  if (part === undefined || isInTable(part) !== isInTable(sibling)) return false
  if (isInTable(part) && part.inside.at(-1)?.ref !== sibling.inside.at(-1)?.ref) return false
  const { start, end } = textDifference(whole.units, sibling.units)
  const moved = whole.units.slice(start, whole.units.length - end).trim()
  const own = part.units.replace(/^[\s\p{P}]+|[\s\p{P}]$/gu, '')
  return moved !== '' && own !== '' && (moved.includes(own) || (own.includes(moved) && 2 * moved.length > own.length))
}

/** Describes a block for a comparison by similarity. One without words is only recognised by its id, if it has one. */
function contentOf(block: SourceBlock): JsonValue {
  const words = wordsOf(block)
  return words.length === 0 && block.id !== undefined ? { uuid: block.id } : { words }
}

function uniqueIndices(blocks: Blocks, keyOf: (block: SourceBlock) => string | undefined): Map<string, number> {
  const indices = new Map<string | undefined, number[]>()
  for (const [i, block] of blocks.entries()) pushTo(indices, keyOf(block), i)
  return new Map([...indices].flatMap(([key, [i = 0, other]]) => (key && other === undefined ? [[key, i]] : [])))
}

/**
 * Gives the containers of `after` the ids under which they are stored. A container follows its blocks, or else its id.
 * @param before blocks whose containers have their stored ids.
 */
export function withStoredContainers(before: Blocks, after: Blocks, origins: Origins): Block[] {
  const stored = new Map<unknown, unknown>()
  const taken = new Set<unknown>()
  const pair = (wanted: unknown, ref: unknown): void => {
    if (ref === undefined || stored.has(wanted) || taken.has(ref)) return
    stored.set(wanted, ref)
    taken.add(ref)
  }
  for (const [to, from] of origins) {
    const [present = [], wanted = []] = [before[from]?.inside, after[to]?.inside]
    for (const [depth, { ref, type }] of [...wanted.entries()].reverse()) {
      const isFree = (other: Block['inside'][number]) => other.type === type && !taken.has(other.ref)
      pair(ref, (present.length === wanted.length ? present[depth] : present.findLast(isFree))?.ref)
    }
  }
  const identified = ({ inside, containerIds }: SourceBlock) =>
    inside.map(({ ref }, i) => [containerIds[i], ref] as const)
  const byId = new Map(before.flatMap(identified))
  for (const [id, ref] of after.flatMap(identified)) if (id !== undefined) pair(ref, byId.get(id))
  return after.map((block) => ({
    ...block,
    inside: block.inside.map((wrapper) => ({ ...wrapper, ref: stored.get(wrapper.ref) ?? wrapper.ref })),
  }))
}

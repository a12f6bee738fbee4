/** Caches where the blocks of a rich text are displayed, for readers that need all of them. */
import type { Positions, Span } from './positions.ts'

const cache = new WeakMap<Positions, { lines: object; containers: object; spans: readonly Span[] | undefined }>()

/** Returns a span per block, or undefined if positions equal stored indices. O(blocks) after a change. */
export function blockSpans(positions: Positions): readonly Span[] | undefined {
  const { index } = positions
  if (index.isAsStored) return undefined
  const [lines, containers, known] = [index.lines.share(), index.containers.version, cache.get(positions)]
  if (known?.lines === lines && known.containers === containers) return known.spans
  const spans = positions.slice(0)
  cache.set(positions, { lines, containers, spans })
  return spans
}

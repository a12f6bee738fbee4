/** Finds the lines that the request's author did not see but that should stay attached to the preceding line. */
import type { Wrapper } from '@joinery/core'
import { sharedDepth } from './block-kinds.ts'
import { type Line, NONE, range } from './flat-text.ts'
import type { Versions } from './versions.ts'

type Path = readonly Wrapper[]

/**
 * Returns the unseen lines after a line in the same container. At the top level, only concurrent additions count.
 * @param takes whether to include a line added in an outer container, such as the next list item. It receives that
 *   line's wrappers and the number of wrappers that both lines share.
 */
export function followers(
  versions: Versions,
  { index, block }: Line,
  takes: (path: Path, depth: number) => boolean,
): Line[] {
  const { lines } = versions.current
  const follows = (line: Line | undefined): boolean => {
    if (!line || range(line.start, line.end).some((unit) => versions.currentInShown(unit) !== NONE)) return false
    const depth = sharedDepth(block.inside, line.block.inside)
    if (depth === block.inside.length) return depth > 0 || versions.isAdded(line)
    return depth > 0 && versions.isAdded(line) && takes(line.block.inside, depth)
  }
  let end = index + 1
  while (follows(lines[end])) end += 1
  return lines.slice(index + 1, end)
}

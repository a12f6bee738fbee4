/** The lines behind one of `current` that belong with it, though the author did not see them. */
import type { Wrapper } from '@joinery/core'
import { sharedDepth } from './block-kinds.ts'
import { type Line, NONE, range } from './flat-text.ts'
import type { Versions } from './versions.ts'

type Path = readonly Wrapper[]

/**
 * Those in its container, and outside containers those that others have added.
 * @param takes whether a line belongs with it that others have added further out, such as the next item of its list.
 * It gets the wrappers of that line, and how many of them both share.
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

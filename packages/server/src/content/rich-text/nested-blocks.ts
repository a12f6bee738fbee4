/**
 * Any BlockNote block can have children, but Markdown and HTML nest only those of list items and show the rest as
 * siblings. An author can therefore unknowingly separate a child block from its parent.
 */
import type { Block, Wrapper } from '@joinery/core'
import { sharedDepth } from './block-kinds.ts'
import type { MergedBlock } from './flat-text.ts'

type Path = readonly Wrapper[]

const isGroup = (wrapper: Wrapper | undefined): boolean => wrapper?.type === 'blockGroup'
const ownContainer = (path: Path): unknown => path.findLast(({ type }) => type === 'blockContainer')?.ref

/** Gives every block a container, and keeps children directly after their parent. */
export function withValidNesting(blocks: readonly MergedBlock[], stored: readonly Block[]): MergedBlock[] {
  // Collect the containers of deleted blocks that gained children through concurrent edits.
  const vacant = new Set(stored.flatMap(({ inside }) => inside.map(({ ref }) => ref)))
  for (const { inside } of [...stored, ...blocks]) vacant.delete(ownContainer(inside))
  const ids = new Set<unknown>()
  const root = blocks.map(({ inside }) => inside[0]).find(isGroup) ?? { type: 'blockGroup', ref: {} }
  const kept = blocks.filter(({ sources }) => sources.length > 0)
  let next = 0
  let before: Path = []
  return blocks.map((block) => {
    let path = block.inside.length === 0 ? [root] : block.inside
    if (isGroup(path.at(-1)) && block.type !== 'blockContainer') path = [...path, { type: 'blockContainer', ref: {} }]
    if (block === kept[next]) next += 1
    else path = indented(path, before, kept[next]?.inside ?? [])
    before = withUniqueId(outdented(path, before, vacant), before, ids)
    return before === block.inside ? block : { ...block, inside: before, unchanged: undefined }
  })
}

/** Gives a block a new container if its id duplicates an earlier one. Otherwise adds the id to `ids`. */
function withUniqueId(path: Path, before: Path, ids: Set<unknown>): Path {
  const own = path.at(-1)
  if (own?.type !== 'blockContainer' || !own.attrs?.id || own.ref === before.at(-1)?.ref) return path
  if (ids.has(own.attrs.id)) return path.with(-1, { type: own.type, ref: {} })
  ids.add(own.attrs.id)
  return path
}

/** If a new block is inserted before a nested block, indents it so that the two become siblings. */
function indented(path: Path, before: Path, after: Path): Path {
  const depth = after.slice(0, sharedDepth(before, after) + 1).findLastIndex(isGroup) + 1
  const own = sharedDepth(path, after)
  return own < depth && isGroup(path[own - 1]) ? [...after.slice(0, depth), ...path.slice(own)] : path
}

/** Outdents a block from each parent that no longer precedes it. */
function outdented(path: Path, before: Path, vacant: ReadonlySet<unknown>): Path {
  const depth = path.findIndex(
    ({ type, ref }, i) =>
      type === 'blockContainer' && !vacant.has(ref) && isGroup(path[i + 1]) && !before.some((open) => open.ref === ref),
  )
  return depth < 0 ? path : outdented(path.toSpliced(depth, 2), before, vacant)
}

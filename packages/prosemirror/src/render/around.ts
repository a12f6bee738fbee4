/** Finds the siblings that must be re-rendered after blocks were added, removed or moved between containers. */

import type { Block, Wrapper } from '@joinery/core'
import { type BlockView, difference, isSameHead } from '@joinery/core/internal'
import { type ContentMatch, Fragment } from 'prosemirror-model'
import type { Layout } from '../layout/layout.ts'
import {
  childWithLeaf,
  countLeaves,
  type Located,
  leavesBefore,
  leavesUpTo,
  listLeaves,
  offsetOf,
  type Span,
} from '../layout/leaves.ts'
import { nodeTypeFor, shows } from '../names/equivalents.ts'
import { DEPTH_MAX, project } from './project.ts'
import { repeatingMatch, type Update } from './render.ts'
import { areIndependent, isTable } from './tables.ts'

type Path = readonly Wrapper[]

/** The range of old blocks that changed. Neither this range nor its replacement is empty. */
export interface BlockChange extends Span {
  /** The net change in the number of blocks. */
  readonly added: number
  /** The previous containers of each changed block. */
  readonly paths: readonly Path[]
}

const commonPath = (a: Path, b: Path): Path =>
  a.slice(0, difference(a, b, (x, y) => x.ref === y.ref && isSameHead(x, y)).start)

/** Returns an update within the innermost possible container, or undefined if everything must be re-rendered. */
export function updateAround(layout: Layout, text: BlockView, change: BlockChange): Update | undefined {
  const { first, end, added, paths } = change
  const path = [...paths, ...text.slice(first, end + added).map(({ inside }) => inside)].reduce(commonPath)
  const leaves = listLeaves(layout.doc, { first: layout.leafOf(first), end: layout.leafOf(end - 1) + 1 })
  const parents: Located[] = [{ node: layout.doc, pos: -1 }]
  for (const [depth, parent] of leaves[0]?.parents.entries() ?? []) {
    if (parent !== leaves.at(-1)?.parents[depth] || !shows(parent.node, path[depth])) break
    parents.push(parent)
  }
  for (const [depth, parent] of [...parents.entries()].reverse()) {
    // Never re-render just one table row, since its cells depend on all other rows.
    const outer = parents[depth - 1]
    if (outer && isTable(outer.node.type)) continue
    const update = updateChildren(layout, text, change, { ...parent, path: path.slice(0, depth) })
    if (update && (!isTable(parent.node.type) || keepsOtherRows(layout, parent, update))) return update
  }
  return undefined
}

/** Returns whether the table rows outside an update neither have nor need padding cells. */
function keepsOtherRows(layout: Layout, { node, pos }: Located, { content }: Update): boolean {
  const [first, count] = [leavesUpTo(layout.doc, pos), countLeaves(node)]
  const isStored = layout.blocksBefore(first + count) - layout.blocksBefore(first) === count
  return isStored && areIndependent([...node.children, ...content.content])
}

/** An editor node, with the stored containers that correspond to it and its ancestors. */
interface Parent extends Located {
  readonly path: Path
}

function updateChildren(layout: Layout, text: BlockView, change: BlockChange, parent: Parent): Update | undefined {
  const { node, pos, path } = parent
  const match = repeatingMatch(node)
  if (match === undefined) return undefined
  const before = leavesUpTo(layout.doc, pos)
  const leafAt = (child: number): number => before + leavesBefore(node, child)
  const blockAt = (child: number): number => layout.blocksBefore(leafAt(child))
  const isBorder = (child: number, block: number): boolean =>
    layout.startOf(leafAt(child)) === 0 &&
    block > blockAt(0) &&
    beginsChild(text.slice(block - 1, block + 1), parent, match)
  let first = childWithLeaf(node, layout.leafOf(change.first) - before)
  while (first > 0 && !isBorder(first, blockAt(first))) first -= 1
  let end = first + 1
  while (end < node.childCount && (blockAt(end) < change.end || !isBorder(end, blockAt(end) + change.added))) end += 1
  const blocks = text.slice(blockAt(first), blockAt(end) + change.added)
  if (blocks.some(({ inside }) => commonPath(inside, path).length < path.length)) return undefined
  const inner = blocks.map((block) => ({ ...block, inside: block.inside.slice(path.length, DEPTH_MAX) }))
  const { doc: next, starts, isComplete } = project(node, inner, first === 0 ? undefined : match)
  if (!isComplete || layout.startOf(leafAt(end)) > 0) return undefined
  const [from, old] = [pos + 1 + offsetOf(node, first), Fragment.from(node.children.slice(first, end))]
  return { from, old, content: next.content, leaves: { first: leafAt(first), end: leafAt(end) }, starts }
}

/** Returns whether a block starts a new child of the parent, regardless of what precedes it. */
function beginsChild([previous, block]: readonly Block[], { node, path }: Parent, match: ContentMatch): boolean {
  if (block === undefined) return false
  const outer = block.inside[path.length]
  const type = nodeTypeFor(node.type.schema, (outer ?? block).type)
  if (type === undefined || match.matchType(type) === null) return false
  return outer === undefined || outer.ref !== previous?.inside[path.length]?.ref
}

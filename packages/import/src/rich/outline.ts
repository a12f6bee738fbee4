/** Flattens a rich text to blocks that carry the identities of the source. */
import type { Block, RichNode, RichText } from '@joinery/core'
import { fromTree, unitsOf } from '@joinery/core/internal'
import type { RichValue } from '../value.ts'

export interface SourceBlock extends Block {
  readonly id: string | undefined
  /** The ids of the containers in `inside`. */
  readonly containerIds: readonly (string | undefined)[]
  readonly units: string
}

/** Unlike `RichText.set`, treats an image as a block unless the source shows that images are inline. */
export function outlineOf({ json, inline, nodeIds }: RichValue, rich: RichText): SourceBlock[] {
  const isInline = (type: string) => inline.includes(type)
  const blocks = fromTree(json.content, isInline, (type) => rich.isOverlapping(type))
  const ids = new Map<unknown, string | undefined>(
    json.content.flatMap(elementsIn).map((node, i) => [node, nodeIds[i]]),
  )
  const containers = new Set(blocks.flatMap(({ inside }) => inside.map(({ ref }) => ref)))
  const leavesIn = (node: RichNode): RichNode[] => (containers.has(node) && node.content?.flatMap(leavesIn)) || [node]
  const leaves = json.content.flatMap(leavesIn)
  return blocks.map((block, i) => ({
    ...block,
    id: ids.get(leaves[i]),
    containerIds: block.inside.map(({ ref }) => ids.get(ref)),
    units: unitsOf(block),
  }))
}

const elementsIn = (node: RichNode): RichNode[] =>
  node.type === 'text' ? [] : [node, ...(node.content ?? []).flatMap(elementsIn)]

export const isInTable = ({ inside }: Block): boolean => inside.some(({ type }) => type === 'table')

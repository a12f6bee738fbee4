/** Images are always inline in Markdown and HTML, but are blocks by default in TipTap. */
import type { Block, NodeHead, RichNode } from '@joinery/core'

type IsBlock = (node: RichNode) => boolean

const CELL = /^table(?:Cell|Header|_cell|_header)$/
const ITEM = /^(?:list|task)(?:Item|_item)$/

/**
 * Converts standalone images to blocks. Stored images keep their form; new ones are blocks if any stored image is.
 * @param byDefault whether images are blocks if the stored text has no images.
 */
export function withBlockImages(nodes: readonly RichNode[], stored: readonly Block[], byDefault: boolean): RichNode[] {
  const blocks = sourcesOf(stored)
  const inline = sourcesOf(stored.flatMap(({ runs }) => runs.flatMap(({ embed }) => embed ?? [])))
  const isUsual = blocks.size > 0 || (byDefault && inline.size === 0)
  const isBlock: IsBlock = ({ type, attrs, marks }) =>
    type === 'image' && marks === undefined && (blocks.has(attrs?.src) || (isUsual && !inline.has(attrs?.src)))
  return lifted(nodes, 'doc', isBlock)
}

const sourcesOf = (heads: readonly NodeHead[]): Set<unknown> =>
  new Set(heads.filter(({ type }) => type === 'image').map(({ attrs }) => attrs?.src))

function lifted(nodes: readonly RichNode[], parent: string, isBlock: IsBlock): RichNode[] {
  const blocks = nodes.flatMap((node): readonly RichNode[] => {
    const { type, content } = node
    if (content === undefined) return [node]
    if (type !== 'paragraph') return [{ ...node, content: lifted(content, type, isBlock) }]
    if (CELL.test(parent)) return splitAtImages(content, isBlock)
    return content.length === 1 && content.every(isBlock) ? content : [node]
  })
  // A list item must begin with a paragraph.
  return ITEM.test(parent) && blocks[0]?.type === 'image' ? [{ type: 'paragraph' }, ...blocks] : blocks
}

/** Splits a cell's content at block images. A cell's blocks are rendered on one line, separated by spaces. */
function splitAtImages(content: readonly RichNode[], isBlock: IsBlock): RichNode[] {
  const isSpaced = (node: RichNode | undefined, at: number): boolean =>
    node === undefined || (node.text?.at(at) === ' ' && node.marks === undefined)
  const alone = content.map((node, i) => isBlock(node) && isSpaced(content[i - 1], -1) && isSpaced(content[i + 1], 0))
  const blocks: RichNode[] = []
  let line: RichNode[] = []
  for (const [i, node] of content.entries()) {
    const text = node.text?.slice(alone[i - 1] ? 1 : 0, alone[i + 1] ? -1 : undefined)
    if (alone[i]) {
      blocks.push(node)
      line = []
    } else if (text !== '') {
      if (line.length === 0) blocks.push({ type: 'paragraph', content: line })
      line.push(text === undefined ? node : { ...node, text })
    }
  }
  return blocks
}

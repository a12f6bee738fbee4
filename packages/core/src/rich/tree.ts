/** Converts rich text to and from ProseMirror's JSON node tree, which many editors and renderers can read. */
import { definedEntries, type JsonValue } from '../codec/json.ts'
import { isObject } from '../codec/json-shapes.ts'
import {
  type Attributes,
  type Block,
  EMBED,
  EMPTY_CONTAINER,
  headOf,
  type Marks,
  type NodeHead,
  PARAGRAPH,
  type Run,
  sharedBy,
  type Wrapper,
} from './blocks.ts'
import { MARKS } from './names.ts'

/** A node of a rich text, in the JSON format of ProseMirror. */
export type RichNode = {
  /** The node type in the editor's schema, such as `paragraph` or `image`. */
  readonly type: string
  /** The node's attributes, such as a heading's `level`. */
  readonly attrs?: Attributes
  /** The characters of a `text` node. */
  readonly text?: string
  /** The formatting of an inline node. */
  readonly marks?: readonly RichMark[]
  /** The child nodes, in order. */
  readonly content?: readonly RichNode[]
}
/** Inline formatting, in the JSON format of ProseMirror. */
export type RichMark = {
  /** The mark type in the editor's schema, such as `strong` or `link`. */
  readonly type: string
  /** The mark's attributes, such as a link's `href`. */
  readonly attrs?: Attributes
}

interface Open extends RichNode {
  readonly content: RichNode[]
}

/** Converts a stored block or container to a node without content. */
export function nodeOfHead({ type, attrs: { [MARKS]: marks, ...attrs } = {} }: NodeHead): RichNode {
  const head = headOf({ type: type.startsWith(EMPTY_CONTAINER) ? type.slice(1) : type, attrs })
  return Array.isArray(marks) ? { ...head, marks } : head
}

/** Drops `undefined` values, which editors use for unset attributes. */
const defined = (attrs: Attributes = {}): Attributes => Object.fromEntries(definedEntries(attrs))

export function headOfNode({ type, attrs, marks = [] }: RichNode): Required<NodeHead> {
  return { type, attrs: { ...defined(attrs), ...(marks.length > 0 && { [MARKS]: marks as JsonValue }) } }
}

/** Converts blocks to a node tree. Adjacent blocks in the same container share a parent node. */
export function toTree(blocks: readonly Block[]): RichNode[] {
  const top: RichNode[] = []
  let open: { readonly ref: unknown; readonly node: Open }[] = []
  const add = (node: RichNode): number => (open.at(-1)?.node.content ?? top).push(node)
  for (const block of blocks) {
    const depth = sharedBy(open, block.inside)
    open = open.slice(0, depth)
    for (const wrapper of block.inside.slice(depth)) {
      const node: Open = { ...nodeOfHead(wrapper), content: [] }
      add(node)
      open.push({ ref: wrapper.ref, node })
    }
    const content = block.runs.map(inlineNodeOf)
    // Concurrent edits can leave text in a horizontal rule or empty container. Show a paragraph, as editors do.
    const shown = /^(horizontal_?rule$|\/)/i.test(block.type) ? { type: PARAGRAPH } : nodeOfHead(block)
    add(content.length > 0 ? { ...shown, content } : nodeOfHead(block))
  }
  return top
}

export function inlineNodeOf({ text, marks, embed }: Run): RichNode {
  const list = Object.keys(marks)
    .sort()
    .map((type): RichMark => markOf(type, marks[type] as JsonValue))
  const content = (embed as RichNode | undefined)?.content
  const node = embed ? { ...headOf(embed), ...(content && { content }) } : { type: 'text', text }
  return list.length > 0 ? { ...node, marks: list } : node
}

function markOf(name: string, value: JsonValue): RichMark {
  // Strip the unique suffix from the name of a mark that may overlap (`type/id`).
  const [type] = name.split('/') as [string]
  return isObject(value) ? { type, attrs: value } : { type }
}

/** Whether a node type is inline. This cannot be inferred from the JSON of an empty node. */
export type IsInline = (type: string) => boolean

/** @param isOverlapping whether marks of a type may overlap each other. */
export function fromTree(
  nodes: readonly RichNode[],
  isInline: IsInline,
  isOverlapping: IsInline = () => false,
): Block[] {
  const blocks: Block[] = []
  const add = (node: RichNode, inside: readonly Wrapper[]): void => {
    const { content = [] } = node
    const { type, attrs } = headOfNode(node)
    // Treat every child of a BlockNote `blockContainer` as a block, including images.
    const hasBlocks = content.some((child) => type === 'blockContainer' || !isInline(child.type))
    if (hasBlocks && !content.some((child) => child.type === 'text')) {
      const wrapper = { ref: node, type, attrs }
      for (const child of content) add(child, [...inside, wrapper])
    } else blocks.push({ type, attrs, inside, runs: content.map((child) => runOf(child, isOverlapping)) })
  }
  for (const node of nodes) add(node, [])
  return blocks.length > 0 ? blocks : [{ type: PARAGRAPH, attrs: {}, inside: [], runs: [] }]
}

function runOf({ type, attrs, text, marks: list = [], content }: RichNode, isOverlapping: IsInline): Run {
  const marks: Marks = Object.fromEntries(
    list.map((mark) => [isOverlapping(mark.type) ? ownName(mark) : mark.type, markValue(mark)]),
  )
  if (type === 'text') return { text: text ?? '', marks }
  const embed = { type, ...(attrs && { attrs: defined(attrs) }), ...(content && { content }) }
  return { text: EMBED, marks, embed }
}

function markValue({ attrs }: RichMark): JsonValue {
  const set = defined(attrs)
  return Object.keys(set).length === 0 ? true : set
}

/** Returns the `type/id` name of a mark that may overlap. Equal marks on separate ranges get the same name. */
function ownName({ type, attrs = {} }: RichMark): string {
  return `${type}/${attrs.id ?? JSON.stringify(attrs)}`
}

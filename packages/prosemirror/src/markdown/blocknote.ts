/**
 * BlockNote's default blocks. A `blockGroup` holds `blockContainer`s, each with one block and optionally a group of
 * children. There are no list nodes: consecutive items of one kind form a list.
 */
import type { Attributes, JsonValue, RichNode } from '@joinery/core'
import { mapTree, node, stringOf } from './nodes.ts'

const LIST_OF_ITEM: ReadonlyMap<string, string> = new Map([
  ['bulletListItem', 'bullet_list'],
  ['toggleListItem', 'bullet_list'],
  ['checkListItem', 'bullet_list'],
  ['numberedListItem', 'ordered_list'],
])

export const fromBlockNote = (nodes: readonly RichNode[]): RichNode[] => flattened(mapTree(nodes, basicImage))

function basicImage(each: RichNode): RichNode {
  const { url, name, caption } = each.attrs ?? {}
  if (each.type !== 'image' || !url) return each
  return { ...each, attrs: present({ src: url, alt: name, title: caption, ...each.attrs }) }
}

function flattened(nodes: readonly RichNode[]): RichNode[] {
  const blocks: RichNode[] = []
  let items: RichNode[] = []
  for (const each of nodes.flatMap(ungrouped)) {
    const [own, ...children] = each.type === 'blockContainer' ? (each.content ?? []) : []
    const list = own && LIST_OF_ITEM.get(own.type)
    if (own === undefined) blocks.push(each.content ? { ...each, content: flattened(each.content) } : each)
    else if (list === undefined) blocks.push(...flattened([...basicBlocks(own), ...children]))
    else {
      if (blocks.at(-1)?.type !== list || blocks.at(-1)?.content !== items) {
        items = []
        blocks.push({ type: list, attrs: own.attrs ?? {}, content: items })
      }
      const content = [node('paragraph', {}, own.content), ...flattened(children)]
      items.push(node(own.type === 'checkListItem' ? 'task_item' : 'list_item', own.attrs ?? {}, content))
    }
  }
  return blocks
}

/** Gives each block its own container, as the editor does. After concurrent edits, blocks may share a container. */
function ungrouped(each: RichNode): RichNode[] {
  const { type, content = [] } = each
  if (type === 'blockGroup') return content.flatMap(ungrouped)
  if (type !== 'blockContainer' || content.some((child) => child.type === 'text')) return [each]
  const starts = content.flatMap((child, i) => (i === 0 || child.type !== 'blockGroup' ? i : []))
  return starts.map((start, i) => node(type, {}, content.slice(start, starts[i + 1])))
}

function basicBlocks(block: RichNode): RichNode[] {
  const { type, attrs = {}, content = [] } = block
  const { url, name, caption } = attrs
  if (type === 'quote') return [node('blockquote', {}, [node('paragraph', {}, content)])]
  if (type === 'divider') return [node('horizontal_rule', {}, content)]
  if (type === 'table') return mapTree([block], basicTablePart)
  if (!url || !['file', 'video', 'audio'].includes(type)) return [block]
  const marks = [{ type: 'link', attrs: present({ href: url, title: caption }) }]
  const link = { type: 'text', text: stringOf(name).trim() || stringOf(url), marks }
  return [node('paragraph', {}, [link]), node('paragraph', {}, content)]
}

function basicTablePart({ attrs, ...part }: RichNode): RichNode {
  const type = part.type === 'tableParagraph' ? 'paragraph' : part.type
  return { ...part, type, attrs: { ...attrs, ...present({ align: attrs?.textAlignment }) } }
}

const present = (attrs: Readonly<Record<string, JsonValue | undefined>>): Attributes =>
  Object.fromEntries(Object.entries(attrs).filter(([, value]) => value !== undefined)) as Attributes

/** Converts nodes to BlockNote's structure. `toTiptap` later converts the names that BlockNote shares with TipTap. */
export const toBlockNote = (nodes: readonly RichNode[]): RichNode[] => grouped(nodes.flatMap(containersOf))

const grouped = (containers: readonly RichNode[]): RichNode[] =>
  containers.length === 0 ? [] : [node('blockGroup', {}, containers)]

const contained = (block: RichNode, children: readonly RichNode[] = []): RichNode =>
  node('blockContainer', {}, [block, ...grouped(children)])

function containersOf(block: RichNode): RichNode[] {
  const { type, content = [] } = block
  if (type.endsWith('_list')) return content.map((item, i) => itemOf(block, item, i))
  if (type === 'blockquote') {
    return content.flatMap((child) => containersOf(child.type === 'paragraph' ? { ...child, type: 'quote' } : child))
  }
  if (type === 'horizontal_rule') return [contained({ type: 'divider' })]
  return (type === 'table' ? mapTree([block], tablePart) : splitAtImages(block)).map((each) => contained(each))
}

function itemOf(list: RichNode, { type, attrs = {}, content = [] }: RichNode, index: number): RichNode {
  const [first, ...rest] = content
  const plain =
    list.type === 'ordered_list'
      ? node('numberedListItem', index === 0 ? (list.attrs ?? {}) : {})
      : node('bulletListItem', {})
  const head = type === 'task_item' ? node('checkListItem', attrs) : plain
  const parts = first ? splitAtImages(first) : []
  const line = parts[0]?.type === 'paragraph' ? parts.shift() : undefined
  return contained({ ...line, ...head }, [...parts.map((part) => contained(part)), ...rest.flatMap(containersOf)])
}

/** Converts a table node. BlockNote cells cannot contain images, so those become links. */
function tablePart(part: RichNode): RichNode {
  const { align, ...attrs } = part.attrs ?? {}
  if (part.type === 'paragraph') return { ...part, type: 'tableParagraph' }
  if (part.type !== 'image') return align ? { ...part, attrs: { ...attrs, textAlignment: align } } : part
  const href = stringOf(attrs.src)
  return { type: 'text', text: stringOf(attrs.alt) || href, marks: [{ type: 'link', attrs: { href } }] }
}

/** Splits a block at its inline images, because images are blocks in BlockNote. */
function splitAtImages(block: RichNode): RichNode[] {
  const parts: RichNode[] = []
  let line: RichNode[] = []
  for (const each of block.content ?? []) {
    if (each.type === 'image') {
      parts.push(node('image', present({ url: each.attrs?.src, name: each.attrs?.alt, caption: each.attrs?.title })))
      line = []
    } else if (line.push(each) === 1) parts.push({ ...block, content: line })
  }
  return parts.length > 0 ? parts : [block]
}

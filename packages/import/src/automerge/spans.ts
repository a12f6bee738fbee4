/** Converts Automerge's rich text to ProseMirror JSON, with the names of `prosemirror-schema-basic`. */
import type { Span } from '@automerge/automerge'
import type { JsonValue, RichMark, RichNode } from '@joinery/core'
import { isObject, type JsonObject } from '@joinery/core/internal'
import { fromData } from '../plain-data.ts'
import { richOf, textNode } from '../rich/value.ts'
import type { Location, RichValue } from '../value.ts'

interface Block {
  readonly type: string
  readonly attrs: JsonObject
  readonly inline: RichNode[]
  readonly children: Block[]
}

interface Marker {
  readonly type: string
  /** The types of the blocks around this one, outermost first. */
  readonly parents: readonly string[]
  readonly attrs: JsonObject
  readonly isEmbed: boolean
}

const LISTS = new Map([
  ['ordered-list-item', 'ordered_list'],
  ['unordered-list-item', 'bullet_list'],
])
const CONTAINERS = ['blockquote', 'aside', ...LISTS.keys()]

export function readSpans(spans: readonly Span[], location: Location): RichValue {
  const top: Block[] = []
  const open: Block[] = []
  const begin = (type: string, attrs: JsonObject = {}): Block => {
    const block = { type, attrs, inline: [], children: [] }
    const siblings = open.at(-1)?.children ?? top
    siblings.push(block)
    open.push(block)
    return block
  }
  const append = (node: RichNode) => (open.at(-1) ?? begin('paragraph')).inline.push(node)
  const enter = ({ type, parents, attrs, isEmbed }: Marker): void => {
    if (isEmbed) return void append({ type, attrs })
    const differing = open.findIndex((block, i) => block.type !== parents[i])
    if (differing >= 0) open.length = differing
    for (const parent of parents.slice(open.length)) begin(parent)
    begin(type, attrs)
  }
  for (const span of spans) {
    if (span.type === 'block') enter(readMarker(span.value, location))
    else append(textNode(span.value, readMarks(span.marks ?? {}, location), location))
  }
  return richOf(toNodes(top))
}

function toNodes(blocks: readonly Block[]): RichNode[] {
  const nodes: (RichNode & { readonly content: RichNode[] })[] = []
  for (const block of blocks) {
    const list = LISTS.get(block.type)
    const type = list ? 'list_item' : block.type.replace(/^code-block$/, 'code_block')
    const node = { type, attrs: block.attrs, content: contentOf(block) }
    const last = nodes.at(-1)
    if (list === undefined) nodes.push(node)
    else if (last?.type === list) last.content.push(node)
    else nodes.push({ type: list, content: [node] })
  }
  return nodes
}

/** Automerge omits the first paragraph of a container. */
function contentOf({ type, inline, children }: Block): RichNode[] {
  const [first] = children
  if (first === undefined && !CONTAINERS.includes(type)) return inline
  const needsParagraph = inline.length > 0 || first === undefined || (LISTS.has(type) && first.type !== 'paragraph')
  return [...(needsParagraph ? [{ type: 'paragraph', content: inline }] : []), ...toNodes(children)]
}

function readMarker(data: unknown, location: Location): Marker {
  const { type = 'paragraph', parents, attrs, isEmbed, ...rest } = fromData(unwrap(data), location).json as JsonObject
  return {
    type: `${type}`,
    parents: Array.isArray(parents) ? parents.map(String) : [],
    attrs: { ...rest, ...(isObject(attrs) && attrs) },
    isEmbed: isEmbed === true,
  }
}

/** Replaces immutable strings and counters with their values. */
function unwrap(data: unknown): unknown {
  if (typeof data !== 'object' || data === null || data instanceof Date || data instanceof Uint8Array) return data
  if (Array.isArray(data)) return data.map(unwrap)
  if ('toJSON' in data && typeof data.toJSON === 'function') return data.toJSON()
  return Object.fromEntries(Object.entries(data).map(([key, member]) => [key, unwrap(member)]))
}

function readMarks(marks: object, location: Location): RichMark[] {
  return Object.entries(fromData(unwrap(marks), location).json as JsonObject)
    .filter(([, value]) => value !== null && value !== false)
    .map(([type, value]) => ({ type, attrs: attributesOf(type, value) }))
}

/** The value of a mark is a scalar, so editors store attributes as a JSON string. */
function attributesOf(type: string, value: JsonValue): JsonObject {
  if (value === true) return {}
  try {
    if (typeof value === 'string' && value.startsWith('{')) return JSON.parse(value) as JsonObject
  } catch {
    // A string that is not JSON is an ordinary value.
  }
  return { [type === 'link' ? 'href' : 'value']: value }
}

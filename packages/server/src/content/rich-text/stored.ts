/** Recognizes rich text without a schema: a record with `text` and optional `formats` and `containers` fields. */
import {
  type Block,
  type Container,
  isSameJson,
  type JsonValue,
  OrMap,
  type RichNode,
  type RichText,
  richText,
  Struct,
  tags,
  type Wrapper,
} from '@joinery/core'
import {
  childOf,
  fieldsOf,
  fromTree,
  headOfNode,
  isArray,
  isObject,
  partsOf,
  spend,
  tagOf,
} from '@joinery/core/internal'
import { TEXT_BLOCKS } from './block-kinds.ts'

const PARTS: Readonly<Record<string, number>> = { text: tags.text, formats: tags.ormap, containers: tags.ormap }

/** Whether a struct could be rich text. An empty or `text`-only record qualifies, as unformatted rich text. */
export function mayBeRichText(container: Container | undefined): container is Struct {
  if (!(container instanceof Struct)) return false
  if (!fieldsOf(container).every(([name, field]) => PARTS[name] === tagOf(field))) return false
  const formats = formatsOf(container)
  return formats === undefined || hasFormat(formats)
}

/** Caches one format key per map, because the check runs on every keystroke and listing keys is O(n). */
const formatKeys = new WeakMap<OrMap, string | undefined>()

function hasFormat(map: OrMap): boolean {
  const isAt = (key: string | undefined): boolean => key !== undefined && isFormat(map.getLww(key) as JsonValue)
  if (!isAt(formatKeys.get(map))) formatKeys.set(map, map.keys().find(isAt))
  return formatKeys.get(map) !== undefined
}

export function isRichText(container: Container | undefined): boolean {
  return mayBeRichText(container) && formatsOf(container) !== undefined
}

function formatsOf(record: Struct): OrMap | undefined {
  const formats = childOf(record, 'formats')
  return formats instanceof OrMap && formats.size > 0 ? formats : undefined
}

/** Detects a `[name, value, begin, end]` formatting entry, which distinguishes rich text from similar records. */
function isFormat(value: JsonValue | undefined): boolean {
  return isArray(value) && typeof value[0] === 'string' && typeof value[2] === 'string' && /^(?:$|[<>])/.test(value[2])
}

/** Whether a value is the stored form of a formatted rich text, as returned by GET. */
export function isStoredForm(value: JsonValue): boolean {
  if (!isObject(value) || !Object.keys(value).every((name) => Object.hasOwn(PARTS, name))) return false
  return isObject(value.formats) && Object.values(value.formats).some(isFormat)
}

/**
 * Returns a rich text view of a struct, in which positions are indices into the stored text.
 * @param written the blocks about to be written. Their overlapping marks must not expand when users type.
 */
export function richTextOf(container: Struct, written: readonly Block[] = []): RichText {
  const marks = Object.fromEntries(overlappingIn(written).map((type) => [type, 'overlaps' as const]))
  return partsOf(richText({ marks }).handle(container)).storedView()
}

/** Returns the types of the overlapping marks in `blocks`. Such marks are stored as `type/id`. */
export function overlappingIn(blocks: readonly Block[]): string[] {
  const names = blocks.flatMap(({ runs }) => runs.flatMap(({ marks }) => Object.keys(marks)))
  return names.filter((name) => name.includes('/')).map((name) => name.slice(0, name.indexOf('/')))
}

/** Returns the mark types that occur more than once on a node, with different attributes. */
function repeatedIn({ marks = [], content = [] }: RichNode): string[] {
  const last = new Map(marks.map(({ type, attrs }) => [type, attrs ?? {}]))
  const repeated = marks.filter(({ type, attrs = {} }) => !isSameJson(last.get(type), attrs))
  return [...repeated.map(({ type }) => type), ...content.flatMap(repeatedIn)]
}

const INLINE = ['hard_break', 'hardBreak', 'image', 'mention', 'emoji']
/** Node types that contain blocks. An image directly inside such a node is a block, not inline. */
const WRAPPER = /^(?:blockquote|blockContainer|(?:list|task)_?item|table_?(?:cell|header))$/i

/**
 * Flattens a node tree into blocks. Without the application's schema, inline nodes and overlapping marks are inferred
 * from the tree and from the stored blocks.
 */
export function blocksOf(nodes: readonly RichNode[], stored: readonly Block[]): Block[] {
  const runs = stored.flatMap((block) => block.runs)
  const inline = new Set([...INLINE, ...runs.flatMap(({ embed }) => embed?.type ?? [])])
  const visit = (siblings: readonly RichNode[]): void => {
    const isText = siblings.some(({ type }) => type === 'text')
    for (const { type, content = [] } of siblings) {
      if (isText) inline.add(type)
      else visit(content)
    }
  }
  visit(nodes)
  const overlapping = new Set(['comment', ...overlappingIn(stored), ...nodes.flatMap(repeatedIn)])
  const textBlocks = new Set([...TEXT_BLOCKS, ...stored.flatMap(({ type, runs }) => (runs.length > 0 ? type : []))])
  const wrappers = new Set(stored.flatMap(({ inside }) => inside.map(({ type }) => type)))
  const isWrapper = ({ type, content = [] }: RichNode): boolean => {
    if (content.length === 0 || TEXT_BLOCKS.has(type) || content.some((child) => child.type === 'text')) return false
    const holdsBlocks = wrappers.has(type) || (WRAPPER.test(type) && !textBlocks.has(type))
    return holdsBlocks || !content.every((child) => inline.has(child.type))
  }
  const flatten = (node: RichNode, inside: readonly Wrapper[]): Block[] => {
    const { content = [] } = node
    if (isWrapper(node)) {
      const path = [...inside, { ref: node, ...headOfNode(node) }]
      return content.flatMap((child) => flatten(child, path))
    }
    return fromTree(
      [node],
      () => true,
      (mark) => overlapping.has(mark),
    ).map((block) => paid({ ...block, inside }))
  }
  return (nodes.length > 0 ? nodes : [{ type: 'paragraph' }]).flatMap((node) => flatten(node, []))
}

/** Charges the work of merging a block, which visits each of its wrappers, runs and characters several times. */
function paid(block: Block): Block {
  const characters = block.runs.reduce((sum, { text }) => sum + text.length, 0)
  spend(2 + block.inside.length + block.runs.length / 2 + characters / 10)
  return block
}

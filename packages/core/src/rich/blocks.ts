/** The plain data model of rich text: a sequence of blocks, each with formatted text and enclosing containers. */
import { isSameJson } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { isObject } from '../codec/json-shapes.ts'

/** The named properties of a rich text node or mark, such as a heading's `level`. */
export type Attributes = Readonly<Record<string, JsonValue>>

/** Inline formatting by mark name. A value is `true` or the mark's data, such as the URL of a link. */
export type Marks = Readonly<Record<string, JsonValue>>

/** The type and attributes of a block, container or embed, such as a heading and its level. */
export interface NodeHead {
  /** The node type in the editor's schema, such as `paragraph` or `image`. */
  readonly type: string
  /** The node's attributes, such as a heading's `level`. */
  readonly attrs?: Attributes
}

/** Text with the same formatting, or one embed. */
export interface Run {
  /** The text of the run; a single U+FFFC for an embed. */
  readonly text: string
  /** The formatting of the run, by mark name. */
  readonly marks: Marks
  /** An object within the text, such as an image. */
  readonly embed?: NodeHead
}

/** A container of blocks, such as a list or quote. */
export interface Wrapper extends NodeHead {
  /** An identity shared by all blocks in this container. For an existing container, this is its id. */
  readonly ref: unknown
}

/** A paragraph, heading or other block of a rich text, with its content. */
export interface Block extends NodeHead {
  /** The enclosing containers, outermost first. */
  readonly inside: readonly Wrapper[]
  /** The block's content, split wherever the formatting changes. */
  readonly runs: readonly Run[]
}

/** The default block type. */
export const PARAGRAPH = 'paragraph'
/**
 * The type prefix of a block that represents an empty container. Older editors would miscount such a container, but
 * they display an unknown type as a paragraph.
 */
export const EMPTY_CONTAINER = '/'
/** The character that starts a block in the stored text. */
export const MARKER = '\n'
/** The placeholder character for an embed in the stored text. */
export const EMBED = '\uFFFC'
/** The end anchor of a format that covers only the first block's implicit start marker. */
export const MARKER_BEFORE = '^'
/** A line break within a block, such as a code block. */
const BREAK = '\u2028'

/** Convert line breaks to and from their stored form. */
export const toUnits = (text: string): string => text.replaceAll('\n', BREAK)
export const fromUnits = (units: string): string => units.replaceAll(BREAK, '\n')

/** Whether one string is a code block's line break and the other is an embed, as used for hard breaks. */
export const areBreaks = (a: string, b: string): boolean => (a === BREAK && b === EMBED) || (a === EMBED && b === BREAK)

/** A block with the positions at which its text begins and ends. */
export interface PlacedBlock extends Block {
  /** The position of the block's first character. */
  readonly from: number
  /** The position after the block's last character. */
  readonly to: number
}

/** Parses a node's type and attributes from untrusted data. Returns undefined if they are malformed. */
export function readHead(value: JsonValue | undefined): Required<NodeHead> | undefined {
  const { type, attrs } = (value ?? {}) as { readonly type?: unknown; readonly attrs?: unknown }
  if (typeof type !== 'string') return undefined
  return { type, attrs: isObject(attrs) ? attrs : {} }
}

/** Like `readHead`, but also reads the content of an inline node, such as a footnote. */
export function readEmbed(value: JsonValue): (NodeHead & { readonly content?: JsonValue }) | undefined {
  const head = readHead(value)
  const content = head && (value as Attributes).content
  return head && Array.isArray(content) ? { ...head, content } : head
}

/** Copies a cached head for a caller, who may modify it. Attribute values are frozen JSON, and so can be shared. */
export const copyHead = <H extends NodeHead>(head: H): H => ({ ...head, attrs: { ...head.attrs } })

export const copyRun = ({ text, marks, embed }: Run): Run =>
  embed ? { text, marks: { ...marks }, embed: copyHead(embed) } : { text, marks: { ...marks } }

/** Returns just a node's type and, if it has any, its attributes. */
export const headOf = ({ type, attrs = {} }: NodeHead): NodeHead =>
  Object.keys(attrs).length === 0 ? { type } : { type, attrs }

/** The stored text of a block. */
export const unitsOf = ({ runs }: Pick<Block, 'runs'>): string => runs.map(({ text }) => toUnits(text)).join('')

export function sliceRuns(runs: readonly Run[], from: number, to: number = Infinity): Run[] {
  const found: Run[] = []
  let at = 0
  for (const run of runs) {
    const text = run.text.slice(Math.max(0, from - at), Math.max(0, to - at))
    if (text !== '') found.push({ ...run, text })
    at += run.text.length
  }
  return found
}

export function isSameHead(a: NodeHead, b: NodeHead): boolean {
  return a.type === b.type && isSameJson(a.attrs ?? {}, b.attrs ?? {})
}

/** Returns the number of containers that two blocks have in common. */
export function sharedBy(a: readonly Pick<Wrapper, 'ref'>[], b: readonly Wrapper[]): number {
  let depth = 0
  while (depth < a.length && a[depth]?.ref === b[depth]?.ref) depth += 1
  return depth
}

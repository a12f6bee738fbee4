/** What a rich text consists of, as plain data: blocks in a row, each with its formatted text and the containers around it. */
import { isSameJson } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'

export type Attributes = Readonly<Record<string, JsonValue>>

/** The formatting of a stretch of text: `true`, or what it needs, such as the address of a link. */
export type Marks = Readonly<Record<string, JsonValue>>

/** The type of a block, a container or an embed, and what else it needs, such as the level of a heading. */
export interface NodeHead {
  readonly type: string
  readonly attrs?: Attributes
}

/** Text with the same formatting, or one embed. */
export interface Run {
  /** Of an embed one U+FFFC. */
  readonly text: string
  readonly marks: Marks
  /** An object within the text, such as an image. */
  readonly embed?: NodeHead
}

/** A list, a quote or the like, that holds blocks. */
export interface Wrapper extends NodeHead {
  /** The same for all blocks in it. Of containers that are there it is their id. */
  readonly ref: unknown
}

export interface Block extends NodeHead {
  /** The containers around it, the outermost first. */
  readonly inside: readonly Wrapper[]
  readonly runs: readonly Run[]
}

/** The type of a block that says nothing else. */
export const PARAGRAPH = 'paragraph'
/**
 * Precedes the type of a block that stands for a container without children. Editors of earlier releases would miscount
 * such a container, but show an unknown type as a paragraph.
 */
export const EMPTY_CONTAINER = '/'
/** Begins a block in the stored text. */
export const MARKER = '\n'
/** An embed in the stored text. */
export const EMBED = '\uFFFC'
/** Where formats end that cover only the marker which the first block does not have. */
export const MARKER_BEFORE = '^'
/** A line break inside a block, as code has them. */
const BREAK = '\u2028'

/** Text as it is stored, and back. */
export const toUnits = (text: string): string => text.replaceAll('\n', BREAK)
export const fromUnits = (units: string): string => units.replaceAll(BREAK, '\n')

/** Whether two stored texts are the two forms of a line break: that of code, and an embed. */
export const areBreaks = (a: string, b: string): boolean => (a === BREAK && b === EMBED) || (a === EMBED && b === BREAK)

/** Reads a head that anybody may have written; undefined for what is none. */
export function readHead(value: JsonValue | undefined): Required<NodeHead> | undefined {
  const { type, attrs } = (value ?? {}) as { readonly type?: unknown; readonly attrs?: unknown }
  if (typeof type !== 'string') return undefined
  const isObject = typeof attrs === 'object' && attrs !== null && !Array.isArray(attrs)
  return Object.freeze({ type, attrs: isObject ? (attrs as Attributes) : Object.freeze({}) })
}

/** Also reads the content of an inline node, such as a footnote. */
export function readEmbed(value: JsonValue): NodeHead | undefined {
  const head = readHead(value)
  const content = head && (value as Attributes).content
  return head && Array.isArray(content) ? Object.freeze({ ...head, content }) : head
}

/** Only the type, and the attributes if there are any. */
export const headOf = ({ type, attrs = {} }: NodeHead): NodeHead =>
  Object.keys(attrs).length === 0 ? { type } : { type, attrs }

/** The stored text of a block. */
export const unitsOf = ({ runs }: Pick<Block, 'runs'>): string => runs.map(({ text }) => toUnits(text)).join('')

export function sliceRuns(runs: readonly Run[], from: number, to: number = Number.POSITIVE_INFINITY): Run[] {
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

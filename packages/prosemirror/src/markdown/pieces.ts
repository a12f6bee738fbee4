/** Splits a block's content into words, whitespace and images, each with the marks that Markdown supports. */
import type { RichMark, RichNode } from '@joinery/core'
import { codeSpan, destination, escapeText } from './escape.ts'
import { safeAddress } from './tokenizer.ts'

/** A run of inline content. For kind `object`, `text` is already Markdown. */
export interface Piece {
  readonly kind: 'word' | 'code' | 'object' | 'blank' | 'break'
  readonly text: string
  /** Each mark is represented by its closing delimiter, so links with different URLs are distinct. */
  readonly marks: ReadonlySet<string>
}

const MARKS: Readonly<Record<string, string>> = { strong: '**', em: '*', strike: '~~', strikethrough: '~~' }

/** Splits inline content into pieces. `hasLines` is true if the block can have several lines. */
export function piecesOf(content: readonly RichNode[], hasLines: boolean): Piece[] {
  const pieces = joined(withGaps(content).flatMap((node) => split(node, hasLines)))
  while (isSpace(pieces.at(-1))) pieces.pop()
  const shown = withoutIndents(withoutIndents(pieces).reverse()).reverse()
  return shown.map((piece, i) => (isSpace(piece) ? { ...piece, marks: marksOfSpace(shown, i) } : piece))
}

/** Drops the whitespace at the start of each line. */
function withoutIndents(pieces: readonly Piece[]): Piece[] {
  const kept: Piece[] = []
  for (const piece of pieces) {
    const isFirst = kept.length === 0 || kept.at(-1)?.kind === 'break'
    if (piece.kind !== 'blank' || !isFirst) kept.push(piece)
  }
  return kept
}

export const isSpace = (piece: Piece | undefined): boolean => piece?.kind === 'blank' || piece?.kind === 'break'

/** Returns the marks that continue on both sides of a space, since marks cannot begin or end with whitespace. */
function marksOfSpace(pieces: readonly Piece[], at: number): Set<string> {
  let [before, after] = [at, at]
  while (isSpace(pieces[before])) before -= 1
  while (isSpace(pieces[after])) after += 1
  const isAround = (mark: string): boolean => !!pieces[before]?.marks.has(mark) && !!pieces[after]?.marks.has(mark)
  return new Set([...(pieces[at] as Piece).marks].filter(isAround))
}

function split(node: RichNode, hasLines: boolean): Piece[] {
  const marks = new Set((node.marks ?? []).flatMap(endOf))
  const lineBreak: Piece = hasLines ? { kind: 'break', text: '', marks } : { kind: 'blank', text: ' ', marks }
  if (node.type === 'hard_break') return [lineBreak]
  if (node.type === 'image') return [image(node, marks)]
  const text = textOf(node)
  if (node.marks?.some(({ type }) => type === 'code')) return [{ kind: 'code', text, marks }]
  return text.split(/(\s+)/).flatMap((part): Piece[] => {
    if (part === '') return []
    if (/\S/.test(part)) return [{ kind: 'word', text: part, marks }]
    return part.match(/\r\n?|\n/g)?.map(() => lineBreak) ?? [{ kind: 'blank', text: part, marks }]
  })
}

/** Returns the plain text of a node, or the `label` attribute of an inline node such as a mention. */
export function textOf({ type, text, attrs, content }: RichNode): string {
  if (text !== undefined) return text
  if (type === 'hard_break') return '\n'
  if (content) return withGaps(content).map(textOf).join('')
  // TipTap shows the id of a mention that has no label.
  const label = attrs?.label ?? (type === 'mention' ? attrs?.id : undefined)
  return typeof label === 'string' ? label : ''
}

/** Drops unknown leaf nodes that have no text. If such a node separates two words, a space replaces it. */
function withGaps(content: readonly RichNode[]): RichNode[] {
  const nodes: RichNode[] = []
  let before = ''
  let leaf: RichNode | undefined
  for (const node of content) {
    const text = node.type === 'image' || node.content?.length ? '\uFFFC' : textOf(node)
    if (text === '') {
      if (node.type !== 'text') leaf = node
      continue
    }
    if (leaf && /[^\s\p{Ps}]/u.test(before.slice(-1)) && !ENDS_WORD.test(text)) nodes.push({ ...leaf, text: ' ' })
    nodes.push(node)
    before = text
    leaf = undefined
  }
  return nodes
}

const ENDS_WORD = /^\p{P}*(?:\s|$)/u

function endOf({ type, attrs }: RichMark): string[] {
  if (type === 'link') {
    const address = safeAddress(attrs?.href)
    return address === undefined ? [] : [`]${destination(address, attrs?.title)}`]
  }
  return Object.hasOwn(MARKS, type) ? [MARKS[type] as string] : []
}

function image({ attrs }: RichNode, marks: ReadonlySet<string>): Piece {
  const alt = typeof attrs?.alt === 'string' ? escapeText(attrs.alt.replace(/\s+/g, ' ')) : ''
  const address = safeAddress(attrs?.src)
  return { kind: 'object', text: address ? `![${alt}]${destination(address, attrs?.title)}` : alt, marks }
}

export const isLinkMark = (mark: string): boolean => mark.startsWith(']')

export function withoutEmphasis(pieces: readonly Piece[]): Piece[] {
  return joined(pieces.map((piece) => ({ ...piece, marks: new Set([...piece.marks].filter(isLinkMark)) })))
}

/** Merges adjacent pieces that differed only in marks that Markdown does not support. */
function joined(pieces: readonly Piece[]): Piece[] {
  const all: Piece[] = []
  for (const piece of pieces) {
    const last = all.at(-1)
    const isText = piece.kind === 'word' || piece.kind === 'code'
    if (isText && last?.kind === piece.kind && isSameSet(last.marks, piece.marks)) {
      all[all.length - 1] = { ...last, text: last.text + piece.text }
    } else if (piece.kind !== 'object' || piece.text !== '') all.push(piece)
  }
  return all
}

const isSameSet = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean =>
  a.size === b.size && [...a].every((each) => b.has(each))

/** Returns a piece's Markdown without its marks. */
export const plainMarkdown = ({ kind, text }: Piece): string => {
  if (kind === 'code') return codeSpan(text)
  if (kind === 'break') return '\\\n'
  return kind === 'word' ? escapeText(text) : text
}

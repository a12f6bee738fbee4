/** Converts HTML, including the output of word processors, to rich text nodes. */
import type { Attributes, RichMark, RichNode } from '@joinery/core'
import type { DefaultTreeAdapterTypes as Dom } from 'parse5'
import { alignmentInStyle, alignmentOf } from './grid.ts'
import { isChecked, withWordLists } from './html-lists.ts'
import { attributeOf, isElement, marksOf } from './html-marks.ts'
import { addTo, container, node } from './nodes.ts'
import { safeAddress } from './tokenizer.ts'

const HIDDEN = /^(?:head|script|style|template|noscript|iframe|object|svg|annotation|annotation-xml|select|title)$/
/** Block elements that start a new line but carry no other formatting. */
const LINES =
  /^(?:html|body|p|div|section|article|header|footer|main|nav|aside|address|figure|figcaption|dl|dt|dd|details|summary|form|fieldset|legend|center|caption|tbody|thead|tfoot|tr|td|th|li)$/

/** Browsers show `tfoot` last, even if it precedes the body, as HTML 4 required. */
const sectionRank = ({ tagName }: Dom.Element): number => Number(tagName === 'tfoot')

const CODE_LINES = /^(?:div|p|li|tr)$/

/** @param top a document or an element. */
export function readHtml(top: Dom.ParentNode, marks: readonly RichMark[] = []): RichNode[] {
  const blocks: RichNode[] = []
  let line: RichNode[] = []
  const endLine = (): void => {
    const content = trimmed(line)
    if (content.length > 0) blocks.push({ type: 'paragraph', content })
    line = []
  }
  const visit = ({ childNodes }: Dom.ParentNode, around: readonly RichMark[]): void => {
    for (const child of withWordLists(childNodes)) {
      if ('value' in child) addText(line, child.value, around)
      else if (!isElement(child) || isHidden(child)) continue
      else if (child.tagName === 'br') addTo(line, { type: 'hard_break' }, [])
      else if (child.tagName === 'img') addImage(line, child, around)
      else {
        const found = blocksOf(child, around)
        if (found === undefined) visit(child, marksOf(child, around))
        else {
          endLine()
          for (const block of found) blocks.push(block)
        }
      }
    }
  }
  visit(top, marks)
  endLine()
  return blocks
}

/** Whether an element is invisible. Includes the MathML copy that KaTeX and Wikipedia add to each formula. */
function isHidden(element: Dom.Element): boolean {
  const { tagName, childNodes } = element
  const isCopy = /mathml/.test(attributeOf(element, 'class') ?? '')
  return HIDDEN.test(tagName) || (isCopy && childNodes.some(({ nodeName }) => nodeName === 'math'))
}

/** Converts a block element to blocks. Returns undefined for an inline element. */
function blocksOf(element: Dom.Element, marks: readonly RichMark[]): RichNode[] | undefined {
  const { tagName: tag } = element
  const inside = (): RichNode[] => readHtml(element, marksOf(element, marks))
  if (/^h[1-6]$/.test(tag)) {
    const level = Number(tag.slice(1))
    return [node('heading', level > 1 ? { level } : {}, lineOf(inside()))]
  }
  if (tag === 'p') return orEmpty(inside())
  if (tag === 'blockquote') return [container('blockquote', {}, inside())]
  if (tag === 'ul' || tag === 'ol' || tag === 'menu') return [listOf(element, marks)]
  if (tag === 'pre') return [codeOf(element)]
  if (tag === 'hr') return [{ type: 'horizontal_rule' }]
  if (tag === 'table') return tableOf(element, marks)
  return LINES.test(tag) ? inside() : undefined
}

/** Returns the blocks or, if there are none, an empty paragraph, which editors use for a blank line. */
const orEmpty = (blocks: RichNode[]): RichNode[] => (blocks.length > 0 ? blocks : [{ type: 'paragraph' }])

const TEXT_BLOCKS = new Set(['paragraph', 'heading', 'code_block'])

/** Flattens blocks into inline content separated by hard breaks, for example for a heading. */
function lineOf(blocks: readonly RichNode[]): RichNode[] {
  const lines = blocks.map(({ type, content = [] }) => (TEXT_BLOCKS.has(type) ? content : lineOf(content)))
  return lines.flatMap((each, i) => (i === 0 ? each : [{ type: 'hard_break' }, ...each]))
}

function addText(line: RichNode[], text: string, marks: readonly RichMark[]): void {
  const shown = isCode({ marks }) ? text.replace(/[\t\n\r\f]/g, ' ') : collapsed(text, line.at(-1))
  if (shown !== '') addTo(line, { type: 'text', text: shown }, marks)
}

/** Collapses whitespace as browsers do. `before` is the preceding node in the line. */
function collapsed(text: string, before: RichNode | undefined): string {
  const isAfterSpace = before === undefined || before.type === 'hard_break' || endsInSpace(before)
  return text.replace(/[ \t\n\r\f]+/g, ' ').slice(isAfterSpace && /^[ \t\n\r\f]/.test(text) ? 1 : 0)
}

/** Whitespace in code is significant. */
const isCode = ({ marks = [] }: Pick<RichNode, 'marks'>): boolean => marks.some(({ type }) => type === 'code')
const endsInSpace = (text: RichNode): boolean => text.text?.endsWith(' ') === true && !isCode(text)

/** Removes a line's trailing space and one trailing break, neither of which browsers show. */
function trimmed(line: readonly RichNode[]): readonly RichNode[] {
  const content = line.at(-1)?.type === 'hard_break' ? line.slice(0, -1) : line
  const last = content.at(-1)
  if (last?.text === undefined || !endsInSpace(last)) return content
  const text = last.text.slice(0, -1)
  return text === '' ? content.slice(0, -1) : [...content.slice(0, -1), { ...last, text }]
}

function addImage(line: RichNode[], element: Dom.Element, marks: readonly RichMark[]): void {
  const src = safeAddress(attributeOf(element, 'src'))
  const [alt, title] = [attributeOf(element, 'alt'), attributeOf(element, 'title')]
  if (src) addTo(line, node('image', { src, ...(alt && { alt }), ...(title && { title }) }), marks)
  else if (alt) addText(line, alt, marks)
}

interface Item {
  readonly blocks: RichNode[]
  /** Set only for task items. */
  readonly checked?: boolean | undefined
}

function itemOf(element: Dom.Element, marks: readonly RichMark[]): Item {
  return { blocks: readHtml(element, marksOf(element, marks)), checked: isChecked(element) }
}

const itemNode = ({ blocks, checked }: Item): RichNode =>
  container(checked === undefined ? 'list_item' : 'task_item', checked ? { checked } : {}, blocks)

/** Converts a list. A list between items is nested in the previous item; other stray content becomes an item. */
function listOf(element: Dom.Element, marks: readonly RichMark[]): RichNode {
  const around = marksOf(element, marks)
  const items: Item[] = []
  for (const child of element.childNodes) {
    const tag = isElement(child) ? child.tagName : ''
    if (tag === 'li') items.push(itemOf(child as Dom.Element, around))
    else {
      const found = readHtml({ ...element, childNodes: [child] }, around)
      const last = items.at(-1)
      if (last !== undefined && /^[uo]l$/.test(tag)) last.blocks.push(...found)
      else if (found.length > 0) items.push({ blocks: found })
    }
  }
  const order = Number(attributeOf(element, 'start') ?? 1)
  const isOrdered = element.tagName === 'ol'
  const attrs: Attributes = isOrdered && Number.isInteger(order) && order !== 1 ? { order } : {}
  const content = (items.length > 0 ? items : [{ blocks: [] }]).map(itemNode)
  return node(isOrdered ? 'ordered_list' : 'bullet_list', attrs, content)
}

function codeOf(element: Dom.Element): RichNode {
  const code = element.childNodes.find((child) => isElement(child) && child.tagName === 'code') as Dom.Element
  const language = /(?:^|\s)lang(?:uage)?-(\S+)/.exec(attributeOf(code ?? element, 'class') ?? '')?.[1]
  const text = textIn(element).replace(/\n$/, '')
  return node('code_block', language ? { params: language } : {}, text === '' ? [] : [{ type: 'text', text }])
}

/** Extracts code text. Highlighters wrap each line in a block element, with or without a line feed after it. */
function textIn(top: Dom.ParentNode): string {
  const parts: string[] = []
  let isAtStart = true
  let isBehindBlock = false
  const add = (text: string): void => {
    if (text === '') return
    parts.push(text)
    isAtStart = text.endsWith('\n')
  }
  const visit = (child: Dom.ChildNode): void => {
    if ('value' in child) add(isBehindBlock ? child.value.replace(/^\n/, '') : child.value)
    isBehindBlock = false
    if (!isElement(child)) return
    const isBlock = CODE_LINES.test(child.tagName)
    if (child.tagName === 'br' || (isBlock && !isAtStart)) add('\n')
    const count = parts.length
    for (const inner of child.childNodes) visit(inner)
    if (isBlock && (!isAtStart || parts.length === count)) add('\n')
    isBehindBlock ||= isBlock
  }
  for (const child of top.childNodes) visit(child)
  return parts.join('')
}

function tableOf(table: Dom.Element, marks: readonly RichMark[]): RichNode[] {
  const rows: RichNode[] = []
  const before: RichNode[] = []
  const visit = (parent: Dom.ParentNode): void => {
    for (const child of parent.childNodes.filter(isElement).sort((a, b) => sectionRank(a) - sectionRank(b))) {
      if (child.tagName === 'caption') before.push(...readHtml(child, marks))
      else if (child.tagName === 'tr') rows.push(rowOf(child, marks))
      else visit(child)
    }
  }
  visit(table)
  const filled = withoutEmptyRows(rows)
  return filled.length > 0 ? [...before, node('table', {}, filled)] : before
}

/** Removes empty rows, and reduces the `rowspan` of cells that span them so that lower cells are not displaced. */
function withoutEmptyRows(rows: readonly RichNode[]): RichNode[] {
  const droppedBefore = [0]
  for (const { content } of rows) droppedBefore.push((droppedBefore.at(-1) as number) + (content ? 0 : 1))
  const dropped = (y: number): number => droppedBefore[Math.min(y, rows.length)] as number
  const shortened = (cell: RichNode, y: number): RichNode => {
    const { rowspan, ...attrs } = cell.attrs ?? {}
    if (typeof rowspan !== 'number') return cell
    const left = rowspan - (dropped(y + rowspan) - dropped(y))
    return node(cell.type, left > 1 ? { ...attrs, rowspan: left } : attrs, cell.content)
  }
  return rows.flatMap(({ type, content }, y) =>
    content ? [{ type, content: content.map((cell) => shortened(cell, y)) }] : [],
  )
}

function rowOf(row: Dom.Element, marks: readonly RichMark[]): RichNode {
  const cells = row.childNodes.filter(isElement).map((cell) => {
    const spans = ['colspan', 'rowspan'].map((name) => [name, Number(attributeOf(cell, name) ?? 1)] as const)
    const attrs = Object.fromEntries(spans.filter(([, count]) => Number.isInteger(count) && count > 1))
    const type = cell.tagName === 'th' ? 'table_header' : 'table_cell'
    const align =
      alignmentInStyle(attributeOf(cell, 'style') ?? '') ?? alignmentOf(attributeOf(cell, 'align')?.toLowerCase())
    return container(type, { ...attrs, ...(align && { align }) }, readHtml(cell, marksOf(cell, marks)))
  })
  return node('table_row', {}, cells)
}

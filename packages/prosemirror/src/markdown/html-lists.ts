/** Recognizes lists in HTML from other programs: Word's list paragraphs, and items with checkboxes. */
import type { DefaultTreeAdapterTypes as Dom } from 'parse5'
import { attributeOf, isElement } from './html-marks.ts'
import { numberOfMarker } from './list-marker.ts'

/** Maximum depth at which to search an item for its bullet or checkbox. */
const MARKER_DEPTH_MAX = 8

interface WordItem {
  readonly list: string
  readonly level: number
  /** The bullet or number. */
  readonly marker: string
  readonly element: Dom.Element
}

interface OpenList {
  readonly first: WordItem
  readonly element: Dom.Element
}

const isBlank = (child: Dom.ChildNode): boolean => ('value' in child ? child.value.trim() === '' : !isElement(child))
const styleOf = (element: Dom.Element): string => attributeOf(element, 'style') ?? ''

/** Converts Word's list items, which are paragraphs with a nesting level in their style, to HTML lists. */
export function withWordLists(children: readonly Dom.ChildNode[]): Dom.ChildNode[] {
  const top: Dom.ChildNode[] = []
  let open: readonly OpenList[] = []
  for (const child of children) {
    const item = isElement(child) ? wordItemOf(child) : undefined
    if (item !== undefined) open = addItem(item, open, top)
    else {
      top.push(child)
      if (!isBlank(child)) open = []
    }
  }
  return top
}

function wordItemOf(paragraph: Dom.Element): WordItem | undefined {
  if (paragraph.tagName !== 'p') return undefined
  const [, list, level] = /mso-list:\s*(l\d+)\s+level(\d)/i.exec(styleOf(paragraph)) ?? []
  if (list === undefined) return undefined
  const marker = takeMarker(paragraph, 0) ?? ''
  return { list, level: Number(level), marker, element: { ...paragraph, tagName: 'li' } }
}

/** Removes the bullet or number from an item, and returns the removed text. */
function takeMarker(element: Dom.Element, depth: number): string | undefined {
  if (/mso-list:\s*ignore/i.test(styleOf(element))) {
    return element.childNodes
      .splice(0)
      .map((child) => ('value' in child ? child.value : ''))
      .join('')
      .trim()
  }
  for (const child of depth < MARKER_DEPTH_MAX ? element.childNodes.filter(isElement) : []) {
    const marker = takeMarker(child, depth + 1)
    if (marker !== undefined) return marker
  }
  return undefined
}

/** Adds an item to its list, creating the list if needed. Returns the lists that remain open, outermost first. */
function addItem(item: WordItem, open: readonly OpenList[], top: Dom.ChildNode[]): OpenList[] {
  const outer = open.filter(({ first }) => first.level < item.level)
  const continued = open.find(({ first }) => first.level === item.level && first.list === item.list)
  const list = continued ?? { first: item, element: listFor(item) }
  const siblings = outer.at(-1)?.element.childNodes ?? top
  if (continued === undefined) siblings.push(list.element)
  list.element.childNodes.push(item.element)
  return [...outer, list]
}

function listFor({ marker, element }: WordItem): Dom.Element {
  const start = numberOfMarker(marker)
  const tagName = start === undefined ? 'ul' : 'ol'
  return { ...element, tagName, attrs: [{ name: 'start', value: `${start ?? 1}` }], childNodes: [] }
}

/** Whether an item is a completed task; undefined if it is not a task. */
export function isChecked(item: Dom.Element): boolean | undefined {
  const state = attributeOf(item, 'data-checked') ?? attributeOf(item, 'aria-checked')
  if (state !== undefined) return state === 'true' || state === ''
  const box = leadingCheckbox(item, 0)
  if (box !== undefined) return attributeOf(box, 'checked') !== undefined
  return attributeOf(item, 'data-type') === 'taskItem' ? false : undefined
}

function leadingCheckbox({ childNodes }: Dom.Element, depth: number): Dom.Element | undefined {
  const first = childNodes.find((child) => !isBlank(child))
  if (first === undefined || !isElement(first) || depth > MARKER_DEPTH_MAX) return undefined
  if (first.tagName === 'input' && attributeOf(first, 'type')?.toLowerCase() === 'checkbox') return first
  return /^(?:p|div|label|span)$/.test(first.tagName) ? leadingCheckbox(first, depth + 1) : undefined
}

/** Task lists (`- [x] done`), as supported by editors such as TipTap. */
import type { RichNode } from '@joinery/core'
import type { Token } from 'markdown-it'
import { addTo, mapTree, node } from './nodes.ts'

const BOX = /^\[([ xX])\](?: |$)/

/** A list being parsed: its open and close tokens, its items, and the first inline token of each item. */
interface Open {
  readonly own: Token[]
  readonly items: Token[]
  readonly texts: (Token | undefined)[]
}

/**
 * Turns bullet lists whose items all start with a checkbox into task lists, and strips the checkbox text.
 * @param isMixed if true, converts each item with a checkbox individually and leaves its list unchanged.
 */
export function findTasks(tokens: readonly Token[], isMixed: boolean): void {
  const lists: Open[] = []
  for (const [i, token] of tokens.entries()) {
    if (/^(?:bullet|ordered)_list_open$/.test(token.type)) lists.push({ own: [], items: [], texts: [] })
    const list = lists.at(-1)
    if (token.type.startsWith('bullet_list_')) list?.own.push(token)
    if (token.type === 'list_item_open') {
      list?.items.push(token)
      // The inline token follows `paragraph_open`.
      list?.texts.push(tokens[i + 2])
    }
    if (/^(?:bullet|ordered)_list_close$/.test(token.type)) {
      lists.pop()
      if (isMixed) convertItems(list as Open)
      else if (token.type === 'bullet_list_close') convert(list as Open)
    }
  }
}

const hasBox = (text: Token | undefined): text is Token => text?.type === 'inline' && BOX.test(text.content)

function convert(list: Open): void {
  if (!list.texts.every(hasBox)) return
  for (const token of list.own) token.type = token.type.replace('bullet_list', 'task_list')
  convertItems(list)
}

function convertItems({ items, texts }: Open): void {
  for (const [i, item] of items.entries()) {
    const text = texts[i]
    if (!hasBox(text)) continue
    item.type = 'task_item_open'
    if (BOX.exec(text.content)?.[1] !== ' ') item.attrSet('checked', 'true')
    const [first] = text.children ?? []
    if (first) first.content = first.content.replace(BOX, '')
  }
}

/** Like `findTasks`, for nodes parsed from HTML in which the checkboxes are plain text. */
export function withTasks(nodes: readonly RichNode[]): RichNode[] {
  return nodes.map((each) => {
    if (each.content === undefined) return each
    const content = withTasks(each.content)
    const tasks = each.type === 'bullet_list' ? content.flatMap(taskOf) : []
    return tasks.length === content.length ? node('task_list', {}, tasks) : { ...each, content }
  })
}

/** Like `withTasks`, for editors in which any item can be a task. */
export const withTaskItems = (nodes: readonly RichNode[]): RichNode[] =>
  mapTree(nodes, (each) => (each.type === 'list_item' ? (taskOf(each)[0] ?? each) : each))

/** Turns plain-text checkboxes into tasks for export. TipTap keeps them as text in numbered and mixed lists. */
export function withTextBoxesAsTasks(nodes: readonly RichNode[]): RichNode[] {
  return mapTree(nodes, (each) => {
    if (each.type !== 'bulletList' && each.type !== 'orderedList') return each
    const content = (each.content ?? []).map((item) => (item.type === 'listItem' ? (taskOf(item)[0] ?? item) : item))
    return each.type === 'bulletList' && content.every(isTask) ? each : { ...each, content }
  })
}

/**
 * Converts bullet lists that contain only task items to task lists. Other task items get a plain-text checkbox.
 * @param hasTaskLists whether the schema has task lists.
 */
export function resolveTaskItems(nodes: readonly RichNode[], hasTaskLists: boolean): RichNode[] {
  return nodes.map((each) => {
    if (each.content === undefined) return each
    const content = resolveTaskItems(each.content, hasTaskLists)
    if (hasTaskLists && each.type === 'bullet_list' && content.every(isTask)) return node('task_list', {}, content)
    return { ...each, content: content.map((child) => (isTask(child) ? withBoxAsText(child) : child)) }
  })
}

const isTask = ({ type }: RichNode): boolean => type === 'task_item'

function withBoxAsText({ attrs, content: [paragraph, ...blocks] = [] }: RichNode): RichNode {
  const box = attrs?.checked ? '[x]' : '[ ]'
  const line: RichNode[] = [{ type: 'text', text: paragraph?.content ? `${box} ` : box }]
  for (const each of paragraph?.content ?? []) addTo(line, each, each.marks ?? [])
  return node('list_item', {}, [node('paragraph', {}, line), ...blocks])
}

/** Converts a list item to a task item. Returns an empty array if it does not start with a checkbox. */
function taskOf({ content: [paragraph, ...blocks] = [] }: RichNode): RichNode[] {
  const [first, ...rest] = paragraph?.content ?? []
  const box = BOX.exec(first?.text ?? '')
  if (box === null || first === undefined || first.marks !== undefined) return []
  if (paragraph?.type !== 'paragraph' || (rest.length > 0 && !box[0].endsWith(' '))) return []
  const text = box.input.slice(box[0].length)
  const line = node('paragraph', {}, text === '' ? rest : [{ ...first, text }, ...rest])
  return [node('task_item', box[1] === ' ' ? {} : { checked: true }, [line, ...blocks])]
}

/** Lists of tasks, which editors such as TipTap have: `- [x] done`. */
import type { RichNode } from '@joinery/core'
import type { Token } from 'markdown-it'
import { addTo, node } from './nodes.ts'

const BOX = /^\[([ xX])\](?: |$)/

/** A bullet list that has begun: its own tokens, and the text that each item begins with. */
interface Open {
  readonly own: Token[]
  readonly items: Token[]
  readonly texts: (Token | undefined)[]
}

/** Renames the tokens of bullet lists of which each item begins with a box, and takes the boxes out of the text. */
export function findTasks(tokens: readonly Token[]): void {
  const lists: Open[] = []
  for (const [i, token] of tokens.entries()) {
    if (/^(?:bullet|ordered)_list_open$/.test(token.type)) lists.push({ own: [], items: [], texts: [] })
    const list = lists.at(-1)
    if (/^(?:bullet_list|list_item)_/.test(token.type)) list?.own.push(token)
    if (token.type === 'list_item_open') {
      list?.items.push(token)
      // Behind the beginning of a paragraph.
      list?.texts.push(tokens[i + 2])
    }
    if (/^(?:bullet|ordered)_list_close$/.test(token.type)) {
      lists.pop()
      if (token.type === 'bullet_list_close') convert(list as Open)
    }
  }
}

function convert({ own, items, texts }: Open): void {
  if (!texts.every((text) => text?.type === 'inline' && BOX.test(text.content))) return
  for (const token of own) token.type = token.type.replace('bullet_list', 'task_list').replace('list_item', 'task_item')
  for (const [i, text] of texts.entries()) {
    if (BOX.exec((text as Token).content)?.[1] !== ' ') items[i]?.attrSet('checked', 'true')
    const [first] = (text as Token).children ?? []
    if (first) first.content = first.content.replace(BOX, '')
  }
}

/** The same for nodes that were read from HTML, which has the boxes as text. */
export function withTasks(nodes: readonly RichNode[]): RichNode[] {
  return nodes.map((each) => {
    if (each.content === undefined) return each
    const content = withTasks(each.content)
    const tasks = each.type === 'bullet_list' ? content.flatMap(taskOf) : []
    return tasks.length === content.length ? node('task_list', {}, tasks) : { ...each, content }
  })
}

/**
 * Makes a task list of each bullet list that has only task items. Other task items show their box as text.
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

/** None for an item that does not begin with a box. */
function taskOf({ content: [paragraph, ...blocks] = [] }: RichNode): RichNode[] {
  const [first, ...rest] = paragraph?.content ?? []
  const box = BOX.exec(first?.text ?? '')
  if (box === null || first === undefined || first.marks !== undefined) return []
  const text = box.input.slice(box[0].length)
  const line = node('paragraph', {}, text === '' ? rest : [{ ...first, text }, ...rest])
  return [node('task_item', box[1] === ' ' ? {} : { checked: true }, [line, ...blocks])]
}

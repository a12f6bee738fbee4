/** Maps node, mark and attribute names between `prosemirror-schema-basic`, used in this folder, and TipTap. */
import type { RichNode } from '@joinery/core'

const TIPTAP: Readonly<Record<string, string>> = {
  strong: 'bold',
  em: 'italic',
  bullet_list: 'bulletList',
  ordered_list: 'orderedList',
  list_item: 'listItem',
  task_list: 'taskList',
  task_item: 'taskItem',
  code_block: 'codeBlock',
  hard_break: 'hardBreak',
  horizontal_rule: 'horizontalRule',
  table_row: 'tableRow',
  table_header: 'tableHeader',
  table_cell: 'tableCell',
  order: 'start',
  params: 'language',
}

export const inverted = (names: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(names).map(([from, to]) => [to, from]))

export const toTiptap = (nodes: readonly RichNode[]): RichNode[] => renamed(nodes, TIPTAP)
export const fromTiptap = (nodes: readonly RichNode[]): RichNode[] => renamed(nodes, inverted(TIPTAP))

export function renamed(nodes: readonly RichNode[], names: Readonly<Record<string, string>>): RichNode[] {
  const nameOf = (name: string): string => (Object.hasOwn(names, name) ? (names[name] as string) : name)
  const rename = ({ type, attrs, marks, content, ...rest }: RichNode): RichNode => ({
    ...rest,
    type: nameOf(type),
    ...(attrs && { attrs: Object.fromEntries(Object.entries(attrs).map(([name, value]) => [nameOf(name), value])) }),
    ...(marks && { marks: marks.map((mark) => ({ ...mark, type: nameOf(mark.type) })) }),
    ...(content && { content: content.map(rename) }),
  })
  return nodes.map(rename)
}

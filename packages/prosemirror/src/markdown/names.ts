/** Maps node, mark and attribute names between `prosemirror-schema-basic`, used in this folder, and TipTap. */
import type { RichNode } from '@joinery/core'
import { type NameTable, TIPTAP } from '../names/tables.ts'

type Names = NameTable['types']

const swapped = (names: Names): Names => Object.fromEntries(Object.entries(names).map(([from, to]) => [to, from]))

export const inverted = ({ types, attributes }: NameTable): NameTable => ({
  types: swapped(types),
  attributes: swapped(attributes),
})

export const toTiptap = (nodes: readonly RichNode[]): RichNode[] => renamed(nodes, TIPTAP)
export const fromTiptap = (nodes: readonly RichNode[]): RichNode[] => renamed(nodes, inverted(TIPTAP))

export function renamed(nodes: readonly RichNode[], { types, attributes }: NameTable): RichNode[] {
  const names = { ...types, ...attributes }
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

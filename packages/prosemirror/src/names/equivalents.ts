/** Finds what an editor's schema has for a stored name: the name itself, or else that of another editor. */
import type { Attributes, NodeHead } from '@joinery/core'
import type { MarkType, Node, NodeType, Schema } from 'prosemirror-model'
import { MILKDOWN, type NameTable, TIPTAP } from './tables.ts'

/** Maps each name to all names with the same meaning. */
type Equivalents = ReadonlyMap<string, readonly string[]>

function equivalentsOf(kind: keyof NameTable): Equivalents {
  const groups = new Map<string, string[]>()
  for (const [basic, own] of [TIPTAP, MILKDOWN].flatMap((table) => Object.entries(table[kind]))) {
    const group = groups.get(basic) ?? [basic]
    group.push(own)
    groups.set(basic, group).set(own, group)
  }
  return groups
}

const TYPES = equivalentsOf('types')
const ATTRIBUTES = equivalentsOf('attributes')

function nameIn(known: object, name: string, equivalents: Equivalents): string {
  return name in known ? name : (equivalents.get(name)?.find((other) => other in known) ?? name)
}

/** Returns the node type that shows a stored node, if the schema has one. */
export const nodeTypeFor = ({ nodes }: Schema, stored: string): NodeType | undefined =>
  nodes[nameIn(nodes, stored, TYPES)]

/** Whether an editor node has the type that shows a stored node. */
export const shows = ({ type }: Node, stored: NodeHead | undefined): boolean =>
  stored !== undefined && type === nodeTypeFor(type.schema, stored.type)

/** Returns the mark type that shows a stored mark, if the schema has one. */
export const markTypeFor = ({ marks }: Schema, stored: string): MarkType | undefined =>
  marks[nameIn(marks, stored, TYPES)]

/** Returns the editor's name for each stored attribute that it knows under another. Custom nodes have none. */
function renamings(type: NodeType | undefined, stored: Attributes): [stored: string, shown: string][] {
  if (type === undefined || !TYPES.has(type.name)) return []
  return Object.keys(stored)
    .map((name): [string, string] => [name, nameIn(type.spec.attrs ?? {}, name, ATTRIBUTES)])
    .filter(([, shown]) => !Object.hasOwn(stored, shown))
}

function renamed(attrs: Attributes, pairs: readonly (readonly [from: string, to: string])[]): Attributes {
  if (pairs.length === 0) return attrs
  const names = new Map(pairs)
  return Object.fromEntries(Object.entries(attrs).map(([name, value]) => [names.get(name) ?? name, value]))
}

/** Returns stored attributes under the names that a node type uses. */
export const shownAttributes = (type: NodeType | undefined, stored: Attributes = {}): Attributes =>
  renamed(stored, renamings(type, stored))

/** Reverses `shownAttributes(type, stored)` for attributes that were derived from its result. */
export function withStoredNames(shown: Attributes, type: NodeType | undefined, stored: Attributes = {}): Attributes {
  const pairs = renamings(type, stored).map(([from, to]) => [to, from] as const)
  return renamed(shown, pairs)
}

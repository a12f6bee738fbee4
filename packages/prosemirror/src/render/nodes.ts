/** Converts stored nodes and marks to editor ones. Types missing from the schema are dropped or get placeholders. */

import type { Attributes, NodeHead, RichNode, Run } from '@joinery/core'
import { inlineNodeOf, nodeOfHead } from '@joinery/core/internal'
import { Fragment, Mark, type Node, type NodeType, type Schema } from 'prosemirror-model'
import { EMBED } from '../layout/units.ts'
import { markTypeFor, nodeTypeFor, shownAttributes } from '../names/equivalents.ts'

/** Creates an empty node. Returns undefined if the schema lacks the type or rejects the attributes. */
export const emptyNode = (schema: Schema, head: NodeHead): Node | undefined => withMarkup(schema, nodeOfHead(head))

function withMarkup(schema: Schema, { type, attrs, marks }: RichNode): Node | undefined {
  const known = nodeTypeFor(schema, type)
  return created(known, shownAttributes(known, attrs ?? {}))?.mark(marksOf(schema, marks))
}

function created<T>(type: { create(attrs: Attributes): T } | undefined, attrs: Attributes = {}): T | undefined {
  try {
    return type?.create(attrs)
  } catch {
    // ProseMirror throws for a missing attribute. The caller shows a substitute, leaving the stored value intact.
    return undefined
  }
}

function marksOf(schema: Schema, marks: RichNode['marks']): readonly Mark[] {
  let set = Mark.none
  for (const mark of listOf(marks)) set = created(markTypeFor(schema, mark.type), mark.attrs)?.addToSet(set) ?? set
  return set
}

/** Sanitizes a stored list. Embed content and block marks are untrusted, since any program can write them. */
const listOf = <T>(list: readonly T[] | undefined): readonly T[] => (Array.isArray(list) ? list.filter(Boolean) : [])

/** Converts a stored text run or embed to an editor node. The schema decides whether an embed is inline or a block. */
export const nodeOfRun = (schema: Schema, run: Run): Node => nodeOfJson(schema, inlineNodeOf(run))

function nodeOfJson(schema: Schema, json: RichNode): Node {
  const node = json.type === 'text' ? undefined : withMarkup(schema, json)
  const children = listOf(json.content).map((child) => nodeOfJson(schema, child))
  const content = node && (node.isInline || node.isLeaf) ? contentFor(node.type, children) : undefined
  if (node && content) return node.copy(content)
  return schema.text(`${json.text || EMBED}`, marksOf(schema, json.marks))
}

export const withAllowedMarks = (parent: NodeType, node: Node): Node => node.mark(parent.allowedMarks(node.marks))

/** Builds content for `type`, replacing disallowed inline nodes with placeholders. Undefined if still invalid. */
export function contentFor(type: NodeType, inline: readonly Node[]): Fragment | undefined {
  const nodes = inline.map((node) => withAllowedMarks(type, node))
  const content = Fragment.from(nodes)
  if (type.validContent(content)) return content
  const text = Fragment.from(nodes.map((node) => (node.isText ? node : type.schema.text(EMBED))))
  return type.validContent(text) ? text : undefined
}

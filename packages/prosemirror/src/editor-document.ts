import type { RichNode } from '@joinery/core'
import { fromTree } from '@joinery/core/internal'
import type { Node, Schema } from 'prosemirror-model'
import { nodeTypeFor } from './names/equivalents.ts'
import { project } from './render/project.ts'

/**
 * Converts a rich text's `toJSON()` value to an editor document. Unlike `schema.nodeFromJSON`, this tolerates unknown
 * nodes and marks, and the invalid structures that concurrent edits can produce.
 */
export function toEditorDocument({ attrs, content = [] }: Pick<RichNode, 'attrs' | 'content'>, schema: Schema): Node {
  const isInline = (type: string): boolean => nodeTypeFor(schema, type)?.isInline === true
  const isOverlapping = (type: string): boolean => schema.marks[type]?.spec.excludes === ''
  return project(schema.topNodeType.create(attrs), fromTree(content, isInline, isOverlapping)).doc
}

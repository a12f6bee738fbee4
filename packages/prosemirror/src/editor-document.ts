import type { RichNode } from '@joinery/core'
import { fromTree } from '@joinery/core/internal'
import type { Node, Schema } from 'prosemirror-model'
import { project } from './render/project.ts'

/**
 * Returns the document that an editor with a schema shows for a rich text, from its `toJSON()`. Unlike
 * `schema.nodeFromJSON`, it takes unknown nodes and marks, and the structures that concurrent edits can leave.
 */
export function toEditorDocument({ attrs, content = [] }: Pick<RichNode, 'attrs' | 'content'>, schema: Schema): Node {
  const isInline = (type: string): boolean => schema.nodes[type]?.isInline === true
  const isOverlapping = (type: string): boolean => schema.marks[type]?.spec.excludes === ''
  return project(schema.topNodeType.create(attrs), fromTree(content, isInline, isOverlapping)).doc
}

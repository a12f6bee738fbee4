/** Displays an earlier version of a text and highlights its differences from the current one. */

import type { RichDocument } from '@joinery/core'
import { fromTree } from '@joinery/core/internal'
import { ChangeSet, simplifyChanges } from 'prosemirror-changeset'
import type { Node, Schema } from 'prosemirror-model'
import { EditorState, Plugin } from 'prosemirror-state'
import { Decoration, DecorationSet, EditorView } from 'prosemirror-view'
import { nodeTypeFor } from '../names/equivalents.ts'
import { project } from '../render/project.ts'

interface PastTextOptions {
  readonly past: RichDocument
  /** The version to compare with. If undefined, nothing is highlighted. */
  readonly now: RichDocument | undefined
  readonly schema: Schema
  readonly plugins: readonly Plugin[]
}

/** Renders the earlier version read-only in `element`. Returns a function that destroys the view. */
export function showPastText(element: HTMLElement, { past, now, schema, plugins }: PastTextOptions): () => void {
  const doc = documentOf(schema, past)
  const marks = now === undefined ? [] : differences(doc, documentOf(schema, now))
  const decorations = DecorationSet.create(doc, marks)
  const marking = new Plugin({ props: { decorations: () => decorations } })
  const view = new EditorView(element, {
    state: EditorState.create({ doc, plugins: [...plugins, marking] }),
    editable: () => false,
    attributes: {
      'aria-label': 'Text of the earlier version',
      'aria-readonly': 'true',
      role: 'textbox',
      tabindex: '0',
    },
  })
  return () => view.destroy()
}

/** Converts a rich text to an editor document, tolerating content that the schema does not know or allow. */
export function documentOf(schema: Schema, { content }: RichDocument): Node {
  const isInline = (type: string): boolean => nodeTypeFor(schema, type)?.isInline === true
  return project(
    schema.topNodeType.create(),
    fromTree(content, isInline, () => true),
  ).doc
}

/** Returns decorations for the earlier document that mark later deletions and show later insertions. */
export function differences(then: Node, now: Node): Decoration[] {
  const { tr } = EditorState.create({ doc: now })
  tr.replaceWith(0, now.content.size, then.content)
  const { changes } = ChangeSet.create(now).addSteps(tr.doc, tr.mapping.maps, null)
  return simplifyChanges(changes, tr.doc).flatMap(({ fromA, toA, fromB, toB }) => {
    const inserted = now.textBetween(fromA, toA, '\n', ({ type }) => (type.isInline ? '▢' : ''))
    return [
      ...(fromB < toB ? [Decoration.inline(fromB, toB, { nodeName: 'del' })] : []),
      ...(inserted === '' ? [] : [Decoration.widget(toB, () => insertion(inserted), { side: 1 })]),
    ]
  })
}

function insertion(text: string): HTMLElement {
  const element = document.createElement('ins')
  element.textContent = text
  return element
}

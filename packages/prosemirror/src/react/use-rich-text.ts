/** A hook that creates an editor for the lifetime of a component. */
import type { RichText } from '@joinery/core'
import type { CaretPresence, CaretUser } from '@joinery/core/carets'
import type { Schema } from 'prosemirror-model'
import { EditorState, Plugin } from 'prosemirror-state'
import { EditorView } from 'prosemirror-view'
import { type RefObject, useEffect, useRef, useState } from 'react'
import { cursorsPlugin } from '../cursors.ts'
import { editingPlugins } from '../editing/keys.ts'
import { richTextSchema } from '../editing/schema.ts'
import { type BoundDocument, richTextPlugin, undoOf } from '../plugin.ts'
import type { UndoSteps } from '../undo.ts'

/** The document interface that the hook requires. */
export interface RichTextDocument<R> extends BoundDocument<R> {
  readonly undo: UndoSteps
  /** Carries the carets and selections of the users. */
  readonly presence: CaretPresence
}

/** Options of `useRichText`. */
export interface UseRichTextOptions {
  /** The editor schema. Defaults to `richTextSchema`. Must be the same object on every render. */
  readonly schema?: Schema
  /** The name and colour of this user's caret. If omitted, carets are not shared. */
  readonly user?: CaretUser | undefined
  /** Additional plugins, which take precedence over the built-in key bindings. Read when the editor is created. */
  readonly plugins?: readonly Plugin[]
  /** The editor's `aria-label`. */
  readonly label?: string
  /** Prevents the user from editing. Remote changes still appear. */
  readonly readOnly?: boolean
  /** What undo reverts: by default only this text, or with `doc.undo` everything. Read when the editor is created. */
  readonly undo?: UndoSteps | undefined
}

/** The editor that `useRichText` manages. */
export interface RichTextEditing {
  /** Attach this ref to the element that should contain the editor. */
  readonly ref: RefObject<HTMLDivElement | null>
  /** Undefined until the component is mounted. */
  readonly view: EditorView | undefined
  /** The current editor state, for UI that depends on the selection. */
  readonly state: EditorState | undefined
}

/**
 * Creates a ProseMirror editor that is bound to a rich text, with undo and shared carets.
 * @param select selects the rich text field from the document's root.
 */
export function useRichText<R>(
  doc: RichTextDocument<R>,
  select: (root: R) => RichText | undefined,
  options: UseRichTextOptions = {},
): RichTextEditing {
  const ref = useRef<HTMLDivElement>(null)
  const [shown, setShown] = useState<Pick<RichTextEditing, 'view' | 'state'>>()
  const latest = useRef({ select, options })
  latest.current = { select, options }
  const { schema = richTextSchema, readOnly = false } = options
  const { name, color } = options.user ?? {}
  const view = shown?.view
  useEffect(() => {
    if (!ref.current) return
    const text = (root: R) => latest.current.select(root)
    const { label = 'Text', plugins = [], undo = undoOf(doc, text) ?? doc.undo } = latest.current.options
    const follow = new Plugin({ view: () => ({ update: (view) => setShown({ view, state: view.state }) }) })
    const view = new EditorView(ref.current, {
      state: EditorState.create({
        schema,
        plugins: [
          richTextPlugin(doc, text, { undo }),
          ...(name !== undefined && color !== undefined ? [cursorsPlugin(doc.presence, { name, color })] : []),
          ...plugins,
          ...editingPlugins(schema, undo),
          follow,
        ],
      }),
      editable: () => latest.current.options.readOnly !== true,
      attributes: { 'aria-label': label, 'aria-multiline': 'true', role: 'textbox' },
    })
    setShown({ view, state: view.state })
    return () => {
      view.destroy()
      setShown(undefined)
    }
  }, [doc, schema, name, color])
  useEffect(() => {
    // Make the view re-evaluate `editable`.
    if (view?.editable === readOnly) view.updateState(view.state)
  }, [view, readOnly])
  return { ref, view, state: shown?.state }
}

/** What the panel of a page shows. A click on a comment or suggestion in the text opens it. */
import { refusedSuggestion } from '@joinery/tiptap'
import type { Editor } from '@tiptap/core'
import { useEffect, useState } from 'react'
import { flushSync } from 'react-dom'
import { useEditorValue } from '../editor/use-editor-value.ts'
import type { Page } from '../model.ts'
import type { TextRange } from './authors.tsx'
import { noteAt } from './places.ts'

/** Wide screens show the notes also while it is `closed`. */
export interface PanelState {
  readonly shows: 'closed' | 'notes' | 'history'
  /** The id of the highlighted comment or suggestion. */
  readonly current?: string | undefined
  readonly isCommenting?: boolean
  /** The text whose authors are listed. */
  readonly authored?: TextRange | undefined
}

export function usePanel(editor: Editor, doc: Page): readonly [PanelState, (panel: PanelState) => void] {
  const [panel, setPanel] = useState<PanelState>({ shows: 'closed' })
  useEffect(() => {
    if (editor.isDestroyed) return
    const { dom } = editor.view
    const open = (event: Event): void => {
      const target = event.target as Element
      const current = noteAt(editor, doc, target)
      if (current === undefined) return
      flushSync(() => setPanel((before) => ({ ...before, shows: 'notes', current })))
      // The sheet may now cover it.
      target.scrollIntoView({ block: 'nearest' })
    }
    dom.addEventListener('click', open)
    return () => dom.removeEventListener('click', open)
  }, [editor, doc])
  const refused = useEditorValue(editor, ({ state }) => refusedSuggestion(state))
  useEffect(() => {
    // The list of suggestions says why.
    if (refused !== undefined) setPanel((before) => ({ ...before, shows: 'notes' }))
  }, [refused])
  return [panel, setPanel]
}

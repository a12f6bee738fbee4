/** Notes or the history: beside the text, or in a sheet on small screens. */
import type { Editor } from '@tiptap/core'
import { type ReactElement, useEffect, useRef } from 'react'
import { IconButton } from '../../../todo/src/ui/icon-button.tsx'
import type { Page } from '../model.ts'
import { History } from '../ui/history.tsx'
import { Authors } from './authors.tsx'
import { NewComment } from './new-comment.tsx'
import { Notes } from './notes.tsx'
import { revealSelection, selectNote } from './places.ts'
import type { PanelState } from './use-panel.ts'

interface PanelProps {
  readonly editor: Editor
  readonly doc: Page
  readonly state: PanelState
  readonly onChange: (state: PanelState) => void
}

/** Leaves room for the close button above the current card. */
const CARD_TOP = 56

export function Panel({ editor, doc, state, onChange }: PanelProps): ReactElement {
  const { shows, current, isCommenting, authored } = state
  const ref = useRef<HTMLElement>(null)
  useEffect(() => {
    const card = ref.current?.querySelector<HTMLElement>('[aria-current]')
    ref.current?.scrollTo({ top: card ? card.offsetTop - CARD_TOP : 0 })
    if (state.isCommenting) revealSelection(editor)
  }, [editor, state])
  const show = (id: string): void => {
    selectNote(editor, doc, id)
    revealSelection(editor)
    onChange({ ...state, current: id })
  }
  return (
    <section ref={ref} className={`panel is-${shows}`} aria-label="Notes and history">
      <IconButton
        icon="close"
        label="Close panel"
        className="panel-close"
        onClick={() => onChange({ shows: 'closed' })}
      />
      {shows === 'history' ? (
        <History doc={doc} schema={editor.schema} />
      ) : (
        <div className="notes">
          <h2>Comments and suggestions</h2>
          {isCommenting && <NewComment editor={editor} onDone={(id) => onChange({ shows, current: id })} />}
          {authored && (
            <Authors doc={doc} range={authored} onClose={() => onChange({ ...state, authored: undefined })} />
          )}
          <Notes editor={editor} doc={doc} current={current} onShow={show} />
        </div>
      )}
    </section>
  )
}

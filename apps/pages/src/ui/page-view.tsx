import { selectedText } from '@joinery/prosemirror'
import { EditorContent } from '@tiptap/react'
import { History } from 'lucide-react'
import type { ReactElement, ReactNode } from 'react'
import { useAccess } from '../../../todo/src/ui/use-access.ts'
import { perform } from '../editor/actions.ts'
import { usePageEditor } from '../editor/use-page-editor.ts'
import { useWriterName } from '../history/writers.ts'
import { NotesButton } from '../notes/notes.tsx'
import { Panel } from '../notes/panel.tsx'
import { usePanel } from '../notes/use-panel.ts'
import { usePage } from '../sharing/use-page.ts'
import { ToolButton } from '../toolbar/tool-button.tsx'
import { Toolbar } from '../toolbar/toolbar.tsx'
import type { Outline } from '../tree/outline.ts'
import { AccessNote } from './access-note.tsx'
import { PageHead } from './page-head.tsx'
import { Refusals } from './refusals.tsx'
import { Title } from './title.tsx'

interface PageViewProps {
  readonly id: string
  readonly outline: Outline
  readonly shareButton: ReactNode
}

export function PageView({ id, outline, shareButton }: PageViewProps): ReactElement {
  const doc = usePage(id)
  const { canEdit, canComment } = useAccess(doc, 'body')
  const editor = usePageEditor(doc, outline, canEdit)
  useWriterName(doc)
  const [panel, setPanel] = usePanel(editor, doc)
  const toggle = (shows: 'notes' | 'history'): void => setPanel({ shows: panel.shows === shows ? 'closed' : shows })
  const comment = (): void => setPanel({ shows: 'notes', isCommenting: true })
  const showAuthors = (): void => setPanel({ shows: 'notes', authored: selectedText(editor.view) })
  return (
    <main id="page" className="page is-open">
      <PageHead id={id} doc={doc} outline={outline}>
        <NotesButton editor={editor} isOpen={panel.shows === 'notes'} onClick={() => toggle('notes')} />
        <ToolButton
          icon={History}
          label="History"
          hasText
          aria-expanded={panel.shows === 'history'}
          onClick={() => toggle('history')}
        />
        {shareButton}
      </PageHead>
      {canEdit ? (
        <Toolbar editor={editor} onComment={comment} onAuthors={showAuthors} />
      ) : (
        <AccessNote editor={editor} onComment={canComment ? comment : undefined} />
      )}
      <div className="paper">
        <Title doc={doc} canEdit={canEdit} onLeave={() => perform(editor, (chain) => chain.focus('start'))} />
        <Refusals doc={doc} />
        <EditorContent editor={editor} />
      </div>
      <Panel editor={editor} doc={doc} state={panel} onChange={setPanel} />
    </main>
  )
}

/** Who is here, whether the page is saved, and what one can do with the page as a whole. */
import type { DocStatus } from '@joinery/client'
import { openFiles } from '@joinery/client/files'
import { useClient, usePresence, useStatus } from '@joinery/client/react'
import { type ReactElement, type ReactNode, useState } from 'react'
import { Menu } from '../../../todo/src/ui/menu.tsx'
import { useAccess } from '../../../todo/src/ui/use-access.ts'
import { saveAsMarkdown } from '../editor/markdown.ts'
import type { Page } from '../model.ts'
import { useMayEdit } from '../sharing/roles.ts'
import { deletePages } from '../tree/changes.ts'
import type { Outline } from '../tree/outline.ts'
import { MoveDialog } from './move-dialog.tsx'
import { usePin } from './use-pin.ts'

interface PageHeadProps {
  readonly id: string
  readonly doc: Page
  readonly outline: Outline
  /** The buttons for the panel and for sharing. */
  readonly children: ReactNode
}

export function PageHead({ id, doc, outline, children }: PageHeadProps): ReactElement {
  const client = useClient()
  const status = useStatus(doc)
  const others = usePresence<{ name?: string; color?: string }>(doc)
  const { canEdit } = useAccess(doc, 'body')
  const mayEdit = useMayEdit()
  const pin = usePin(doc.id)
  const [isMoving, setMoving] = useState(false)
  const save = (): void => {
    if (client) void saveAsMarkdown(doc, openFiles(client), `${doc.root.title}`)
  }
  const remove = (): void => {
    const below = outline.below(id).filter((page) => mayEdit(page.id))
    if (client) void deletePages(client, [id, ...below.map((page) => page.id)])
  }
  return (
    <header className="page-head">
      <ul className="people" aria-label="Also here">
        {others.map(({ session, state }) => (
          <li key={session} title={state.name} style={{ background: state.color }}>
            {state.name?.slice(0, 1)}
          </li>
        ))}
      </ul>
      <p role="status" aria-busy={status.durable > 0} className={`status is-${status.connection}`}>
        {describe(status)}
      </p>
      {children}
      <Menu
        label="More"
        entries={[
          { label: 'Save as Markdown', run: save },
          { label: 'Print', run: () => window.print() },
          { label: pin.isPinned ? 'Stop keeping offline' : 'Always keep offline', run: pin.toggle },
          ...(canEdit
            ? [
                { label: 'Move page', run: () => setMoving(true) },
                { label: 'Delete page', run: remove },
              ]
            : []),
        ]}
      />
      {isMoving && <MoveDialog id={id} outline={outline} onClose={() => setMoving(false)} />}
    </header>
  )
}

function describe({ connection, pending, refused }: DocStatus): string {
  if (refused > 0 || connection === 'refused') return 'Not accepted by the server'
  if (connection === 'offline') return pending > 0 ? 'Offline, kept on this device' : 'Offline'
  if (pending > 0) return 'Saving'
  return connection === 'connecting' ? 'Connecting' : 'Saved'
}

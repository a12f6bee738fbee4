/** A page, or why the user cannot see it. */
import { useClient, useStatus, useValue } from '@joinery/client/react'
import { type ReactElement, type ReactNode, useEffect } from 'react'
import { useAccess } from '../../../todo/src/ui/use-access.ts'
import { isPrivate, type Page } from '../model.ts'
import { usePage } from '../sharing/use-page.ts'
import { restorePages } from '../tree/changes.ts'
import type { Outline } from '../tree/outline.ts'
import { Notice } from './notice.tsx'
import { PageView } from './page-view.tsx'
import { Refusals } from './refusals.tsx'
import { ShareButton } from './share-button.tsx'

interface SharedPageProps {
  readonly id: string
  readonly outline: Outline
  /** Why an invitation to it was not accepted. */
  readonly problem?: string | undefined
  /** Replaces the button that gives roles. */
  readonly shareButton?: ReactNode
}

export function SharedPage({ id, outline, problem, shareButton }: SharedPageProps): ReactElement {
  const doc = usePage(id)
  const { role } = useAccess(doc, 'body')
  const { known, connection } = useStatus(doc)
  const isMade = useValue(doc, ({ order, body }) => order.value !== undefined || body.length > 0)
  const isDeleted = useValue(doc, ({ deletedAtMs }) => (deletedAtMs.value ?? null) !== null)
  useDocumentTitle(doc, role === 'none')
  if (role === 'none') {
    return (
      <Notice heading={known ? 'You no longer have access to this page' : 'You have no access to this page'}>
        <p>
          {problem === undefined
            ? 'Ask its owner to share it with you.'
            : `The invitation was not accepted: ${problem}. Ask for a new one.`}
        </p>
        <Refusals doc={doc} />
      </Notice>
    )
  }
  if (isDeleted) return <DeletedPage id={id} outline={outline} doc={doc} />
  // Before, the text would seem to be empty.
  if (isMade && doc.isReady) {
    const button = shareButton ?? <ShareButton id={id} doc={doc} outline={outline} />
    return <PageView id={id} outline={outline} shareButton={button} />
  }
  // Whether there is one is not known before.
  const isComing = !doc.isReady || known === false
  if (!isComing) return <Notice heading="There is no such page" />
  return (
    <main id="page" className="page is-gone" aria-busy="true">
      {connection === 'offline' && <p>This page is not on this device yet. It opens once there is a connection.</p>}
    </main>
  )
}

function DeletedPage({ id, outline, doc }: Omit<SharedPageProps, 'problem'> & { readonly doc: Page }): ReactElement {
  const client = useClient()
  const { canEdit } = useAccess(doc, 'body')
  const restore = (): void => {
    const ids = outline.deletedWith(id).map((page) => page.id)
    if (client) void restorePages(client, ids)
  }
  return (
    <Notice heading="This page was deleted">
      {canEdit && (
        <button type="button" onClick={restore}>
          Restore it
        </button>
      )}
    </Notice>
  )
}

/** The title of a page that was closed to the user stays on the device, but is not shown. */
function useDocumentTitle(doc: Page, isClosed: boolean): void {
  // Browsers save the title in their history, and may upload that.
  const title = useValue(doc, (root) => (isPrivate(doc.id) ? 'Private page' : `${root.title}`))
  useEffect(() => {
    document.title = `${isClosed ? 'No access' : title || 'Untitled'} · Joinery Pages`
  }, [title, isClosed])
}

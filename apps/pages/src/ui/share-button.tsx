/** Shares a page with the pages below it. */
import { type ReactElement, useState } from 'react'
import { account } from '../../../todo/src/account.ts'
import { RolesDialog } from '../../../todo/src/ui/roles-dialog.tsx'
import { useAccess } from '../../../todo/src/ui/use-access.ts'
import { documentOf, type Page } from '../model.ts'
import { isForAll, usePageRoles } from '../sharing/roles.ts'
import type { Outline } from '../tree/outline.ts'

interface ShareButtonProps {
  readonly id: string
  readonly doc: Page
  readonly outline: Outline
}

export function ShareButton({ id, doc, outline }: ShareButtonProps): ReactElement | null {
  const [isOpen, setOpen] = useState(false)
  const { role } = useAccess(doc, 'body')
  const roleOf = usePageRoles()
  if (account === undefined) return null
  const below = isOpen ? outline.below(id).filter((page) => roleOf(page.id) === 'owner') : []
  return (
    <>
      <button type="button" className="primary" onClick={() => setOpen(true)}>
        Share
      </button>
      {isOpen && (
        <RolesDialog
          doc={doc}
          below={below.map((page) => documentOf(page.id))}
          thing="page"
          name={`${doc.root.title}`}
          role={isForAll(id) ? 'everybody' : role}
          onClose={() => setOpen(false)}
        >
          {role === 'owner' && !isForAll(id) && <p>What you choose also applies to the pages below this one.</p>}
        </RolesDialog>
      )}
    </>
  )
}

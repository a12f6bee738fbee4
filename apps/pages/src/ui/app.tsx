import { useClient, useStatus } from '@joinery/client/react'
import { type ComponentType, type ReactElement, useEffect, useState } from 'react'
import { ErrorBoundary } from '../../../todo/src/ui/error-boundary.tsx'
import { IconButton } from '../../../todo/src/ui/icon-button.tsx'
import { UpdateNotice } from '../../../todo/src/ui/update-notice.tsx'
import { useInvitation } from '../../../todo/src/ui/use-invitation.ts'
import { WELCOME } from '../first-pages.ts'
import { isPrivate, PREFIX } from '../model.ts'
import { go, useRoute } from '../route.ts'
import { shareNewPages } from '../sharing/new-pages.ts'
import { useKeptPages } from '../tree/use-kept-pages.ts'
import { useOutline } from '../tree/use-outline.ts'
import type { ListProps } from './page-list.tsx'
import { SharedPage } from './shared-page.tsx'
import { Sidebar } from './sidebar.tsx'

export interface AppProps {
  readonly PrivateList: ComponentType<ListProps>
  readonly PrivatePage: ComponentType<{ readonly id: string }>
}

export function App({ PrivateList, PrivatePage }: AppProps): ReactElement {
  const { outline, refusal } = useOutline(PREFIX)
  useKeptPages(outline)
  const page = useRoute()
  const client = useClient()
  const invitation = useInvitation()
  const { storage } = useStatus()
  const [isMenuOpen, setMenuOpen] = useState(false)
  useEffect(() => {
    if (client) shareNewPages(client)
  }, [client])
  useEffect(() => {
    if (page === undefined) go(WELCOME, { replace: true })
    else setMenuOpen(false)
  }, [page])
  return (
    <div className="frame">
      <a className="skip" href="#page">
        Go to the page
      </a>
      <Sidebar
        PrivateList={PrivateList}
        outline={outline}
        refusal={refusal}
        page={page}
        isOpen={isMenuOpen}
        onClose={() => setMenuOpen(false)}
      />
      <div>
        <IconButton icon="menu" label="Show pages" className="menu-button" onClick={() => setMenuOpen(true)} />
        {storage.warning !== undefined && (
          <p className="banner" role="alert">
            {storage.warning}
          </p>
        )}
        {page !== undefined && !invitation.isPending && (
          <ErrorBoundary key={page} id="page" className="page">
            {isPrivate(page) ? (
              <PrivatePage id={page} />
            ) : (
              <SharedPage id={page} outline={outline} problem={invitation.problem} />
            )}
          </ErrorBoundary>
        )}
      </div>
      <UpdateNotice worker="/pages/sw.js" />
    </div>
  )
}

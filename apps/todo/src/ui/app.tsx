/** The frame of the app: a sidebar with the lists of this device, and the current list. */
import { useDoc, useStatus, useValue } from '@joinery/client/react'
import type { Fields } from '@joinery/core'
import { type ReactElement, useCallback, useEffect, useState } from 'react'
import { becomeDevice, homeId, isOwn, lastList, newListId, readMe, rememberMe } from '../device.ts'
import { textOf } from '../model/items.ts'
import type { Person } from '../model/schema.ts'
import { FIRST_LIST, type HomeFields, homeSchema } from '../model/schema.ts'
import { ErrorBoundary } from './error-boundary.tsx'
import { IconButton } from './icon-button.tsx'
import { ListPage } from './list-page.tsx'
import { Sidebar } from './sidebar.tsx'
import { UpdateNotice } from './update-notice.tsx'
import { useInvitation } from './use-invitation.ts'
import { go, useRoute } from './use-route.ts'

/** The names of the lists by id. Older versions may have stored names of other types. */
function listsOf({ lists }: Fields<HomeFields>): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(lists.toJSON()).map(([id, name]) => [id, textOf(name)]))
}

export function App(): ReactElement {
  const home = useDoc(homeId, homeSchema)
  const lists = useValue(home, listsOf)
  const { storage, lastError } = useStatus()
  const [me, setMe] = useState(readMe)
  const [isMenuOpen, setMenuOpen] = useState(false)
  const [fresh, setFresh] = useState<string>()
  const id = useRoute()
  const { isReady } = home
  const invitation = useInvitation()

  useEffect(() => {
    if (isReady && id === undefined) go(lastList.get() ?? Object.keys(lists)[0] ?? FIRST_LIST, { replace: true })
    if (id !== undefined) lastList.set(id)
  }, [isReady, id, lists])

  useEffect(() => {
    if (lastError?.code === 'CLIENT_STORAGE_FOREIGN') becomeDevice(lastError.cause)
  }, [lastError])

  const keep = useCallback(
    (list: string, name: string) => {
      if (home.isReady && isOwn(list))
        home.change((root) => root.lists.getLww(list) !== name && root.lists.setLww(list, name))
    },
    [home],
  )
  const forget = (list: string) => {
    home.change((root) => root.lists.remove(list))
    go(Object.keys(lists).find((other) => other !== list) ?? FIRST_LIST)
  }
  const create = () => {
    const list = newListId()
    keep(list, '')
    setFresh(list)
    go(list)
    setMenuOpen(false)
  }
  const change = (next: Person) => {
    rememberMe(next)
    setMe(next)
  }

  return (
    <div className="frame">
      <a className="skip" href="#list">
        Skip to the list
      </a>
      <Sidebar
        lists={lists}
        current={id}
        me={me}
        isOpen={isMenuOpen}
        onClose={() => setMenuOpen(false)}
        onCreate={create}
        onMe={change}
      />
      <div className="page">
        <IconButton icon="menu" label="Show lists" className="menu-button" onClick={() => setMenuOpen(true)} />
        {storage.warning !== undefined && (
          <p className="banner" role="alert">
            {storage.warning}
          </p>
        )}
        {invitation.problem !== undefined && (
          <p className="banner" role="alert">
            The invitation was not accepted: {invitation.problem}.
          </p>
        )}
        {id !== undefined && isReady && !invitation.isPending && (
          <ErrorBoundary key={id}>
            <ListPage id={id} me={me} isFresh={id === fresh} onName={keep} onLeave={forget} />
          </ErrorBoundary>
        )}
      </div>
      <UpdateNotice worker="/sw.js" />
    </div>
  )
}

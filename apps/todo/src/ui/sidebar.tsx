import { type ReactElement, useState } from 'react'
import { account } from '../account.ts'
import type { Person } from '../model/schema.ts'
import { AccountDialog } from './account-dialog.tsx'
import { Avatar } from './avatar.tsx'
import { IconButton } from './icon-button.tsx'
import { Icon, Mark } from './icons.tsx'
import { ListLink } from './list-link.tsx'
import { ProfileDialog } from './profile-dialog.tsx'
import { SharedLists } from './shared-lists.tsx'
import { ThemeButton } from './theme-button.tsx'
import { useDrawer } from './use-drawer.ts'

interface SidebarProps {
  readonly lists: Readonly<Record<string, string>>
  readonly current: string | undefined
  readonly me: Person
  /** Only for narrow screens, where the sidebar is a drawer. */
  readonly isOpen: boolean
  readonly onClose: () => void
  readonly onCreate: () => void
  readonly onMe: (me: Person) => void
}

export function Sidebar({ lists, current, me, isOpen, onClose, onCreate, onMe }: SidebarProps): ReactElement {
  const [isProfileOpen, setProfileOpen] = useState(false)
  const ref = useDrawer(isOpen)
  const entries = Object.entries(lists).sort(([, a], [, b]) => a.localeCompare(b, undefined, { numeric: true }))
  return (
    <>
      {isOpen && <button type="button" className="scrim" tabIndex={-1} aria-label="Hide lists" onClick={onClose} />}
      <aside
        ref={ref}
        className={`sidebar ${isOpen ? 'is-open' : ''}`}
        aria-label="Lists"
        onKeyDown={(event) => event.key === 'Escape' && onClose()}
      >
        <p className="brand">
          <Mark />
          Lists
          <IconButton icon="close" label="Hide lists" className="drawer-close" onClick={onClose} />
        </p>
        <nav aria-label="Your lists">
          <ul className="nav-lists">
            {entries.map(([id, name]) => (
              <li key={id}>
                <ListLink id={id} name={name} isCurrent={id === current} onOpen={onClose} />
              </li>
            ))}
          </ul>
          <button type="button" className="nav-new" onClick={onCreate}>
            <Icon name="plus" />
            New list
          </button>
          {account !== undefined && <SharedLists current={current} onOpen={onClose} />}
        </nav>
        <footer className="sidebar-foot">
          <button type="button" className="me" onClick={() => setProfileOpen(true)}>
            <Avatar person={me} />
            <span className="me-name">{me.name}</span>
            <span className="spoken">, {account === undefined ? 'change your name and colour' : 'sign out'}</span>
          </button>
          <ThemeButton />
        </footer>
      </aside>
      {isProfileOpen &&
        (account === undefined ? (
          <ProfileDialog me={me} onMe={onMe} onClose={() => setProfileOpen(false)} />
        ) : (
          <AccountDialog account={account} onClose={() => setProfileOpen(false)} />
        ))}
    </>
  )
}

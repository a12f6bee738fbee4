/** The tree of pages: create, search, move, delete and bring back. */
import { type ComponentType, type ReactElement, useState } from 'react'
import { IconButton } from '../../../todo/src/ui/icon-button.tsx'
import { Mark } from '../../../todo/src/ui/icons.tsx'
import { ThemeButton } from '../../../todo/src/ui/theme-button.tsx'
import { useDrawer } from '../../../todo/src/ui/use-drawer.ts'
import type { Outline } from '../tree/outline.ts'
import { useCreatePage } from '../tree/use-create-page.ts'
import { Me } from './me.tsx'
import { DeletedPages, type ListProps, PageList } from './page-list.tsx'
import { SearchField } from './search-field.tsx'

interface SidebarProps {
  readonly outline: Outline
  readonly refusal: string | undefined
  readonly page: string | undefined
  readonly PrivateList: ComponentType<ListProps>
  readonly isOpen: boolean
  readonly onClose: () => void
}

export function Sidebar({ outline, refusal, page, PrivateList, isOpen, onClose }: SidebarProps): ReactElement {
  const ref = useDrawer(isOpen)
  const createPage = useCreatePage(outline)
  const [search, setSearch] = useState('')
  const words = search.trim()
  return (
    <>
      {isOpen && <button type="button" className="scrim" tabIndex={-1} aria-label="Hide pages" onClick={onClose} />}
      <aside
        ref={ref}
        className={`sidebar ${isOpen ? 'is-open' : ''}`}
        aria-label="All pages"
        onKeyDown={(event) => event.key === 'Escape' && onClose()}
      >
        <p className="brand">
          <Mark />
          Pages
          <IconButton icon="close" label="Hide pages" className="drawer-close" onClick={onClose} />
        </p>
        <SearchField value={search} onChange={setSearch} />
        <nav aria-label="Pages">
          <PageList outline={outline} refusal={refusal} page={page} words={words} />
          <button type="button" className="new" onClick={() => void createPage()}>
            + New page
          </button>
          <PrivateList page={page} words={words} />
        </nav>
        <DeletedPages outline={outline} />
        <footer className="sidebar-foot">
          <Me />
          <ThemeButton />
        </footer>
      </aside>
    </>
  )
}

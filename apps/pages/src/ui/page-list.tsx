/** The pages of one tree in the sidebar. */
import { useClient } from '@joinery/client/react'
import type { ReactElement } from 'react'
import { useMayEdit } from '../sharing/roles.ts'
import { restorePages } from '../tree/changes.ts'
import type { Outline } from '../tree/outline.ts'
import type { ShownOutline } from '../tree/use-outline.ts'
import { FoundPages } from './found-pages.tsx'
import { PageTree } from './page-tree.tsx'

export interface ListProps {
  /** The open page. */
  readonly page: string | undefined
  readonly words: string
}

export function PageList({ outline, refusal, page, words }: ListProps & ShownOutline): ReactElement {
  return (
    <>
      {refusal !== undefined && <p role="alert">The server cannot list the pages: {refusal}.</p>}
      {words === '' ? (
        <PageTree outline={outline} page={page} />
      ) : (
        <FoundPages outline={outline} page={page} words={words} />
      )}
    </>
  )
}

export function DeletedPages({ outline }: { readonly outline: Outline }): ReactElement | null {
  const client = useClient()
  const mayEdit = useMayEdit()
  const deleted = outline.deleted.filter(({ id }) => mayEdit(id))
  if (deleted.length === 0) return null
  const restore = (id: string): void => {
    const ids = outline.deletedWith(id).map((page) => page.id)
    if (client) void restorePages(client, ids.filter(mayEdit))
  }
  return (
    <details className="deleted">
      <summary>Deleted pages</summary>
      <ul>
        {deleted.map(({ id, title }) => (
          <li key={id}>
            <span>{title || 'Untitled'}</span>
            <button type="button" onClick={() => restore(id)}>
              Restore
            </button>
          </li>
        ))}
      </ul>
    </details>
  )
}

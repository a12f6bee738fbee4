/** Pages with the words of a search in their title or text. */
import { useCollection } from '@joinery/client/react/collection'
import { enableDeviceSearch } from '@joinery/client/search'
import type { ReactElement } from 'react'
import { ALL_PAGES, pageOf, pageSchema } from '../model.ts'
import type { Outline } from '../tree/outline.ts'
import { PageLink } from './page-link.tsx'

interface FoundPagesProps {
  readonly outline: Outline
  readonly page: string | undefined
  readonly words: string
}

enableDeviceSearch()

const searched = { schema: pageSchema, fields: ['title'], searched: ['title', 'body'] } as const

export function FoundPages({ outline, page, words }: FoundPagesProps): ReactElement {
  // The prefix includes the private pages, so nothing is sent to the server once those are in use.
  const { items, search } = useCollection(ALL_PAGES, { ...searched, search: words })
  const shown = new Set([...outline.pages].map(({ id }) => id))
  const found = items.filter(({ id }) => shown.has(pageOf(id)))
  return (
    <ul className="found">
      {found.map(({ id, fields, snippets }) => (
        <li key={id}>
          <PageLink id={pageOf(id)} title={fields.title} isCurrent={pageOf(id) === page} />
          <p className="none">{snippets?.find(({ field }) => field === 'body')?.text}</p>
        </li>
      ))}
      {search !== undefined && found.length === 0 && <li className="none">Nothing found.</li>}
    </ul>
  )
}

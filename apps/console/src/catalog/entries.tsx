/** The entries of the catalog, in pages that stay up to date. */
import { type ReactElement, useEffect, useState } from 'react'
import { withQuery } from '../api.ts'
import { type Answer, useAnswer } from '../use-answer.ts'
import { useKeys } from '../use-keys.ts'
import { AddEntry } from './add-entry.tsx'
import { columnsOf } from './columns.ts'
import { EntryTable } from './entry-table.tsx'
import { type Item, type Page, type Status, textOf } from './model.ts'
import { SearchBar } from './search-bar.tsx'
import { useKeptFocus } from './use-kept-focus.ts'
import type { Places } from './use-place.ts'

export interface EntriesProps {
  readonly places: Places
  readonly status: Status | undefined
  readonly version: number
}

const PAGE = '50'

export function Entries({ places, status, version }: EntriesProps): ReactElement {
  const { place, earlier, go, correct } = places
  const { type, q, sort, after } = place
  const [isAdding, setAdding] = useState(false)
  const question = withQuery('/catalog/query', {
    type,
    q,
    sort,
    cursor: after,
    changed: '1',
    natural: '1',
    partial: '1',
    limit: PAGE,
  })
  const answer = useAnswer<Page<Item>>(question, version)
  const { items = [], cursor } = answer.value ?? {}
  const columns = useColumns(answer.value?.items, sort.replace(/^-/, '') || 'id')
  const focus = useKeptFocus(items.map(textOf))
  const fresh = useFresh(answer)
  useEffect(() => {
    if (place.entry === '') focus.comeBack()
  }, [place.entry, focus.comeBack])
  useKeys({ n: () => setAdding(true) })

  // The shown page may still belong to the previous query.
  const hasNext = answer.to === question && cursor !== undefined
  const next = hasNext ? () => go({ after: cursor }, [...earlier, after]) : undefined
  const previous = after === '' ? undefined : () => go({ after: earlier.at(-1) ?? '' }, earlier.slice(0, -1))
  const pageKeys: Readonly<Record<string, (() => void) | undefined>> = { ArrowRight: next, ArrowLeft: previous }
  return (
    <section className="card" aria-label="Entries">
      <SearchBar place={place} onChange={correct} refused={answer.refused} entries={status?.entries}>
        <button type="button" className="main" aria-keyshortcuts="n" onClick={() => setAdding(true)}>
          New<span className="wide"> entry</span>
        </button>
      </SearchBar>
      {items.length === 0 ? (
        answer.value !== undefined && <Nothing isAll={q === '' && type === '' && after === ''} />
      ) : (
        <EntryTable
          items={items}
          columns={columns}
          sort={sort === '' ? 'id' : sort}
          onSort={(by) => go({ sort: by, after: '' }, [])}
          onOpen={(entry) => go({ entry })}
          focus={{
            ...focus,
            onKeyDown(event) {
              pageKeys[event.key]?.()
              focus.onKeyDown(event)
            },
          }}
          fresh={fresh}
        />
      )}
      {(next ?? previous) && <Pager next={next} previous={previous} />}
      {isAdding && (
        <AddEntry type={type === 'images' ? 'images' : 'snapshots'} onClose={() => setAdding(false)} onAdded={go} />
      )}
    </section>
  )
}

function Nothing({ isAll }: { readonly isAll: boolean }): ReactElement {
  if (!isAll) return <p className="empty">No entry matches.</p>
  return (
    <div className="empty">
      <p>The catalog is empty.</p>
      <p>
        Press <kbd>n</kbd> to add an entry, or use the API: <code>POST /snapshots/add/ID</code>
      </p>
    </div>
  )
}

interface PagerProps {
  readonly next: (() => void) | undefined
  readonly previous: (() => void) | undefined
}

/** The buttons stay enabled on the first and last page, so that they keep the focus. */
function Pager({ next, previous }: PagerProps): ReactElement {
  return (
    <nav className="pager" aria-label="Pages">
      <button type="button" aria-disabled={previous === undefined} onClick={previous}>
        Previous page
      </button>
      <button type="button" aria-disabled={next === undefined} onClick={next}>
        Next page
      </button>
    </nav>
  )
}

/** The columns are chosen again for each response. */
function useColumns(items: readonly Item[] | undefined, sorted: string): readonly string[] {
  const [chosen, setChosen] = useState<{ readonly by: typeof items; readonly columns: readonly string[] }>({
    by: undefined,
    columns: [],
  })
  if (chosen.by === items) return chosen.columns
  const columns = columnsOf(items ?? [], chosen.columns, sorted)
  setChosen({ by: items, columns })
  return columns
}

/** The entries that were written since the previous response. */
function useFresh(answer: Answer<Page<Item>>): ReadonlySet<string> {
  const [seen, setSeen] = useState<{ readonly answer: Answer<Page<Item>>; readonly fresh: ReadonlySet<string> }>({
    answer,
    fresh: new Set(),
  })
  if (seen.answer.value === answer.value) return seen.fresh
  const times = new Map(seen.answer.value?.items.map((item) => [textOf(item), item.changed.time]))
  const changed = answer.value?.items.filter((item) => times.get(textOf(item)) !== item.changed.time) ?? []
  const fresh = new Set(seen.answer.to === answer.to ? changed.map(textOf) : [])
  setSeen({ answer, fresh })
  return fresh
}

/** React components for suggestions: a mode toggle, and a list for accepting and rejecting them. */

import type { RichText } from '@joinery/core'
import { truncate } from '@joinery/core/internal'
import { suggestions } from '@joinery/core/suggestions'
import type { ReactElement } from 'react'
import type { BoundDocument } from '../plugin.ts'
import { formattingName } from '../suggestions/names.ts'
import {
  isSuggesting,
  refusedSuggestion,
  type ShownSuggestion,
  shownSuggestions,
  toggleSuggesting,
} from '../suggestions.ts'
import type { RichTextEditing } from './use-rich-text.ts'

type ShownPart = ShownSuggestion['parts'][number]

const TEXT_MAX = 120

/** A button that toggles suggestion mode. The editor needs `suggestionsPlugin`. */
export function SuggestButton({ editor: { view, state } }: { readonly editor: RichTextEditing }): ReactElement | null {
  if (!view || !state) return null
  return (
    <button
      type="button"
      aria-pressed={isSuggesting(state)}
      disabled={!view.editable}
      title="Others accept or reject what you change"
      // Keep the focus and selection in the editor.
      onMouseDown={(event) => event.preventDefault()}
      onClick={() => {
        toggleSuggesting(view.state, view.dispatch.bind(view))
        view.focus()
      }}
    >
      Suggest
    </button>
  )
}

/** Props of `SuggestionList`. */
export interface SuggestionListProps<R> {
  /** The result of `useRichText`, or a TipTap editor if the parent renders after each transaction. */
  readonly editor: RichTextEditing | Pick<RichTextEditing, 'view' | 'state'>
  /** The open document that contains the rich text. */
  readonly doc: BoundDocument<R> & { readonly undo?: { stopGrouping?(): void } }
  /** Selects the rich text field from the document's root. */
  readonly select: (root: R) => RichText | undefined
  /** Returns a display name, for when the plugin's `by` option is a user id. */
  readonly nameOf?: (by: string) => string
  /** The id of the suggestion that gets `aria-current`. */
  readonly current?: string | undefined
  /** Adds a "Show" button to each suggestion. */
  readonly onShow?: (id: string) => void
}

/** The suggestions in a text, each with buttons to accept and reject it. */
export function SuggestionList<R>(props: SuggestionListProps<R>): ReactElement | null {
  const { editor, doc, select, current, onShow, nameOf = (by) => by } = props
  const { view, state } = editor
  const all = state ? shownSuggestions(state) : []
  const refused = state && refusedSuggestion(state)
  if (all.length === 0 && refused === undefined) return null
  const settle = (does: 'accept' | 'reject', id?: string): void => {
    const text = select(doc.root)
    if (text === undefined) return
    // Make this decision a separate undo step.
    doc.undo?.stopGrouping?.()
    doc.change(() => suggestions(text)[does](id))
    doc.undo?.stopGrouping?.()
  }
  const canWrite = view?.editable === true
  return (
    <section className="suggestions" aria-label="Suggestions">
      {refused !== undefined && <p role="alert">{refused}</p>}
      {canWrite && all.length > 1 && (
        <p className="suggestions-all">
          <button type="button" onClick={() => settle('accept')}>
            Accept all
          </button>
          <button type="button" onClick={() => settle('reject')}>
            Reject all
          </button>
        </p>
      )}
      {all.map((suggestion) => (
        <article key={suggestion.id} aria-current={suggestion.id === current || undefined}>
          <p>
            <strong>{nameOf(suggestion.by)}</strong> <time>{timeOf(suggestion)}</time>
          </p>
          <Summary suggestion={suggestion} />
          {canWrite && (
            <p className="suggestion-tools">
              <button type="button" onClick={() => settle('accept', suggestion.id)}>
                Accept
              </button>
              <button type="button" onClick={() => settle('reject', suggestion.id)}>
                Reject
              </button>
            </p>
          )}
          {onShow && (
            <button type="button" className="suggestion-show" onClick={() => onShow(suggestion.id)}>
              Show
            </button>
          )}
        </article>
      ))}
    </section>
  )
}

const timeOf = ({ atMs }: ShownSuggestion): string =>
  new Date(atMs).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })

function Summary({ suggestion: { parts } }: { readonly suggestion: ShownSuggestion }): ReactElement {
  const [deleted, inserted] = (['deletion', 'insertion'] as const).map((kind) => textOf(parts, kind))
  const formatting = [...new Set(parts.filter(({ kind }) => kind === 'formatting').map(formattingName))].join(', ')
  return (
    <p className="suggestion-text">
      {deleted && <del>{deleted}</del>} {inserted && <ins>{inserted}</ins>}
      {formatting && (
        <>
          → {formatting}: {textOf(parts, 'formatting')}
        </>
      )}
    </p>
  )
}

function textOf(parts: readonly ShownPart[], wanted: ShownPart['kind']): string {
  const text = parts
    .flatMap(({ kind, text: each }) => (kind === wanted ? [each.replace(/^\n(?=.)/, '')] : []))
    .join(' … ')
  const line = text.replaceAll('\n', ' ¶ ')
  return line.length > TEXT_MAX ? `${truncate(line, TEXT_MAX)}…` : line
}

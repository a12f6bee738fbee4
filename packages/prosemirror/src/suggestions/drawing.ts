/** Keeps suggestion decorations up to date. Redraws only changed ones, since a long text may have many. */
import type { SuggestedPart, Suggestion } from '@joinery/core/suggestions'
import type { Node } from 'prosemirror-model'
import { type Decoration, DecorationSet } from 'prosemirror-view'
import { decorationsOf, type PositionOf, type SuggestionLook } from './decorations.ts'

/** A suggestion without its positions, which are available from `suggestions(text).all`. */
export interface ShownSuggestion extends Omit<Suggestion, 'parts'> {
  /** The insertions, deletions and formatting changes that the suggestion consists of. */
  readonly parts: readonly Omit<SuggestedPart, 'from' | 'to'>[]
}

interface Drawn {
  /** The suggestion's `parts` as last drawn, in JSON, for detecting changes. */
  readonly parts: string
  /** The total size of the decorations, for detecting that an edit has removed some. */
  readonly size: number
}

export interface Drawing {
  readonly all: readonly ShownSuggestion[]
  readonly decorations: DecorationSet
  readonly drawn: ReadonlyMap<string, Drawn>
}

export const NOTHING_DRAWN: Drawing = { all: [], decorations: DecorationSet.empty, drawn: new Map() }

/** Redraws the changed suggestions. Returns undefined if none has changed. */
export function redraw(
  doc: Node,
  { all: before, decorations, drawn }: Drawing,
  all: readonly Suggestion[],
  positionOf: PositionOf,
  look: SuggestionLook,
): Drawing | undefined {
  const present = sizesIn(decorations)
  const next = new Map<string, Drawn>()
  const added: Decoration[][] = []
  for (const suggestion of all) {
    const { id, parts } = suggestion
    const known = drawn.get(id)
    const described = JSON.stringify(parts.map(({ from: _from, to: _to, ...part }) => part))
    if (known?.parts === described && known.size === (present.get(id) ?? 0)) {
      next.set(id, known)
      continue
    }
    const fresh = decorationsOf(doc, suggestion, positionOf, look)
    next.set(id, { parts: described, size: fresh.reduce((sum, { from, to }) => sum + to - from + 1, 0) })
    added.push(fresh)
  }
  const outdated = decorations.find(undefined, undefined, ({ suggestion: id }) => next.get(id) !== drawn.get(id))
  const shown = decorations.remove(outdated).add(doc, added.flat())
  const isSame = shown === decorations && before.length === all.length && before.every(({ id }, i) => id === all[i]?.id)
  return isSame ? undefined : { all, decorations: shown, drawn: next }
}

function sizesIn(decorations: DecorationSet): Map<string, number> {
  const sizes = new Map<string, number>()
  for (const { from, to, spec } of decorations.find()) {
    sizes.set(spec.suggestion, (sizes.get(spec.suggestion) ?? 0) + to - from + 1)
  }
  return sizes
}

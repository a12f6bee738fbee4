/** Groups changes made by one person within a few minutes into a single history entry. */
import { truncate } from '@joinery/core/internal'
import type { PastChange } from './past-document.ts'

const TOGETHER_MS = 300_000
const SHOWN_MAX = 60

/** @param entries ordered newest first. */
export function joinSessions(entries: readonly PastChange[]): readonly PastChange[] {
  const joined: PastChange[] = []
  for (const entry of entries) {
    const later = joined.at(-1)
    if (later === undefined || !belongsTo(later, entry)) joined.push(entry)
    else {
      const [changes, patches] = [later.changes + entry.changes, [...entry.patches, ...later.patches]]
      joined[joined.length - 1] = { ...later, changes, patches }
    }
  }
  return joined
}

function belongsTo(later: PastChange, { who, node, authors, message, madeAtMs }: PastChange): boolean {
  const isSamePerson = later.who === who && later.node === node && !later.authors && !authors
  const isNamed = later.message !== undefined || message !== undefined
  return isSamePerson && !isNamed && later.madeAtMs - madeAtMs < TOGETHER_MS
}

/** Summarizes a change by its message, the text inserted in `field`, or the kind of change. */
export function describe({ message, patches }: PastChange, field: string | number | undefined): string {
  if (message !== undefined) return message
  const body = patches.filter(({ path }) => path[0] === field)
  const written = body.flatMap((patch) =>
    patch.type === 'insert' && typeof patch.value === 'string' ? [patch.value] : [],
  )
  const text = written.join('').replaceAll(/\s+/g, ' ').trim()
  if (text !== '') return `“${text.length > SHOWN_MAX ? `${truncate(text, SHOWN_MAX)}…` : text}”`
  if (body.some(({ type }) => type === 'delete')) return 'Deleted text'
  if (patches.some(({ path }) => path[0] === 'comments')) return 'Comments'
  return body.length > 0 ? 'Formatting' : 'Other changes'
}

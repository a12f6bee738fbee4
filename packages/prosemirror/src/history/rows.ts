/** Builds the rows of the history view: recent changes, named versions, and older checkpoints. */
import type { LastingVersion, PastChange, PastChanges } from './past-document.ts'
import { joinSessions } from './sessions.ts'

export interface Row extends PastChange {
  readonly kind: 'change' | 'named' | 'checkpoint'
}

/** Returns the rows, newest first. A named version appears above its last change and ends that editing session. */
export function rowsOf({ entries, next }: PastChanges, versions: readonly LastingVersion[]): readonly Row[] {
  const oldest = entries.at(-1)
  const isBeforeLog = (version: number): boolean =>
    next === undefined && (oldest === undefined || version <= oldest.version - oldest.changes)
  const kept = versions.filter(({ name, version }) => name !== undefined || isBeforeLog(version)).map(rowOf)
  const rows: Row[] = []
  let rest = entries
  for (const row of [...kept, undefined]) {
    const later = rest.filter(({ version }) => version > (row?.version ?? 0))
    rest = rest.slice(later.length)
    rows.push(...joinSessions(later).map((change): Row => ({ ...change, kind: 'change' })))
    if (row !== undefined) rows.push(row)
  }
  return rows
}

function rowOf({ version, storedAtMs, name, namedBy, authors }: LastingVersion): Row {
  const common = { version, changes: 0, who: undefined, node: '', madeAtMs: storedAtMs, message: name, patches: [] }
  if (name === undefined) return { ...common, kind: 'checkpoint', authors }
  return { ...common, kind: 'named', authors: namedBy === undefined ? [] : [namedBy] }
}

/** Returns the distinct names of a row's authors, separated by commas. */
export function namesOf(row: Row, nameOf: (change: PastChange) => string): string {
  const names = (row.authors ?? [row]).map(({ who, node }) => nameOf({ ...row, who, node }))
  return [...new Set(names)].join(', ')
}

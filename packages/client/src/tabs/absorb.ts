/** Applies to a replica what other tabs have appended to its log. */
import { type FieldSpecs, isSnapshot, openSnapshot } from '@joinery/core'
import type { StoredContent } from '@joinery/sync'
import { isAccepted } from '../local/carry.ts'
import { isPending } from '../local/load.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { nameOf } from '../local/pending-changes.ts'
import { type DocRecord, storedOf } from '../local/records.ts'
import { OWN } from '../local/stored-log.ts'
import { take } from '../local/take.ts'
import { isMadeBy } from '../local/unsent.ts'

/** What the storage has beyond the replica's cursor. */
interface News extends StoredContent {
  readonly record: DocRecord | undefined
  /** Undefined while the log is empty. */
  readonly incarnation: string | undefined
}

/** Returns false if the news does not continue the replica's state, which then has to be merged with the stored one. */
export function absorb<S extends FieldSpecs>(copy: LocalCopy<S>, news: News, node: string): boolean {
  const { state, logged } = copy
  const { record, snapshot, log, incarnation = logged.doc.incarnation } = news
  const stored = logged.pending.filter(({ actor, last }) => last <= storedOf(record, actor))
  const updates = log.filter((entry) => !isPending(entry, record))
  // A replacement is void if it was computed without an edit, or without knowing that the server has one.
  const isEdited = () => log.some(({ attributes, change }) => attributes === OWN && isMadeBy(change, node))
  if (state !== logged) return !(stored.length > 0 || snapshot || isEdited())
  // A subscription that began without content would replace the document with the server's.
  const isFirstContent = !state.synced && !state.remote?.doc && (snapshot || updates.length + stored.length > 0)
  if (incarnation !== state.doc.incarnation || isFirstContent) return false

  const receive = (update: Uint8Array): boolean => {
    state.synced = true
    // Merging a snapshot would compact the history, from which refused edits are removed.
    const reach = isSnapshot(update) ? [...openSnapshot(update).version.entries()] : undefined
    if (reach?.every(([actor, last]) => state.doc.known(actor) >= last) && copy.own.length === state.pending.length)
      return true
    return copy.extension?.receive(update) ?? !!state.doc.apply(update)
  }
  const isApplied = isAccepted(
    () =>
      (!snapshot || receive(snapshot.bytes)) &&
      log.every((entry) =>
        isPending(entry, record) ? take(copy, entry.change, { isWritten: true }) : receive(entry.change),
      ),
  )
  if (isApplied && stored.length > 0) copy.onStored(new Set(stored.map(nameOf)))
  return isApplied
}

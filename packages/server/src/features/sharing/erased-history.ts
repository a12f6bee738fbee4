/** Replaces a person's name in a document's log and snapshot. Versions, positions and content stay as they are. */
import { archiveLimits } from '@joinery/storage/archive'
import { readDocument } from '@joinery/storage/internal'
import type { DocumentKey, Store } from '@joinery/sync'
import { ERASED } from '../../documents/arrivals.ts'
import { withNameReplaced } from '../../documents/attributes.ts'
import { isConflict } from '../../documents/other-servers.ts'
import { withOwnerReplaced } from '../../documents/snapshot-attributes.ts'

/** Each conflict means that another server has written the document. */
const ATTEMPTS_MAX = 30

/** Returns whether the history named the person. The caller holds the document's lock. */
export async function eraseFromHistory(store: Store, key: DocumentKey, who: string): Promise<boolean> {
  for (let attempt = 1; ; attempt += 1) {
    const endTurn = await store.turn?.(key, attempt > 1)
    try {
      return await rewrite(store, key, who)
    } catch (error) {
      if (!isConflict(error) || attempt === ATTEMPTS_MAX) throw error
    } finally {
      endTurn?.()
    }
  }
}

async function rewrite(store: Store, key: DocumentKey, who: string): Promise<boolean> {
  const before = await readDocument(store, key, archiveLimits)
  if (before === undefined) return false
  const log = before.log.map((entry) => ({ ...entry, attributes: withNameReplaced(entry.attributes, who, ERASED) }))
  const snapshot = before.snapshot && {
    ...before.snapshot,
    attributes: withOwnerReplaced(before.snapshot.attributes, who, ERASED),
  }
  const isLogSame = log.every(({ attributes }, i) => attributes === before.log[i]?.attributes)
  if (isLogSame && snapshot?.attributes === before.snapshot?.attributes) return false
  const document = { ...before, log, ...(snapshot && { snapshot }) }
  await store.importDocument(document, { arrival: 'kept', replaces: true, ifSameHead: true })
  return true
}

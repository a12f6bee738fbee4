/**
 * Immediately notifies other servers on the same store that a shared value has changed. Stores report only document
 * commits, so the notification uses a reserved document key. A server that misses it catches up at its next poll.
 */
import type { DocumentKey, Store } from '@joinery/sync'

/** A reserved key: no real document has an empty tenant id. */
const ANNOUNCED: DocumentKey = { tenant: '', id: 'values' }

export async function announceChange(store: Pick<Store, 'turn'>): Promise<void> {
  const endTurn = await store.turn?.(ANNOUNCED, true)
  endTurn?.()
}

/** Calls `onChange` when another server announces a change. Returns a function that unsubscribes. */
export function onAnnounced(store: Pick<Store, 'watch'>, onChange: () => void): () => void {
  const unwatch = store.watch?.((event) => {
    if (event.type === 'gap' || (event.key.tenant === ANNOUNCED.tenant && event.key.id === ANNOUNCED.id)) onChange()
  })
  return () => unwatch?.()
}

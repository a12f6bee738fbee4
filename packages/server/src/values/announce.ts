/**
 * Immediately notifies the other servers sharing a store that a shared value has changed. Stores only report document
 * commits, so a reserved document key is used. Servers that miss the notification see the change at their next poll.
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

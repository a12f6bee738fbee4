/** What a node knows about the stored content of a replica, and the events that change that. */

export type StoredCondition =
  | { readonly kind: 'sound' }
  /** The document is deleted, and its tombstone is only in the store. */
  | { readonly kind: 'evicted'; readonly failedReads: number }
  /** Most peers have a different state, so the signatures are verified on the next load. */
  | { readonly kind: 'suspect' }
  /** The content was lost, and is being fetched from peers. */
  | { readonly kind: 'damaged' }

export type StoredEvent = 'found-deleted' | 'outvoted' | 'loaded' | 'unreadable' | 'replaced'

/** How often the read of a tombstone is repeated. */
const TOMBSTONE_READS_MAX = 3

export const SOUND: StoredCondition = { kind: 'sound' }

export function conditionAfter(condition: StoredCondition, event: StoredEvent): StoredCondition {
  switch (event) {
    case 'found-deleted':
      return { kind: 'evicted', failedReads: 0 }
    case 'outvoted':
      return condition.kind === 'sound' ? { kind: 'suspect' } : condition
    case 'loaded':
      return condition.kind === 'damaged' ? condition : SOUND
    case 'unreadable':
      // The disk failure may be transient. Without the tombstone, a peer could resurrect the document.
      return condition.kind === 'evicted' && condition.failedReads < TOMBSTONE_READS_MAX
        ? { kind: 'evicted', failedReads: condition.failedReads + 1 }
        : { kind: 'damaged' }
    case 'replaced':
      return condition.kind === 'damaged' ? SOUND : condition
  }
}

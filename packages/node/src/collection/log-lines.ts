import type { CollectionEvent } from './types.ts'

/** Returns the log level, fields and message for an event. */
export function collectionLineOf(event: CollectionEvent): ['info' | 'error', object, string] {
  return event.type === 'collected'
    ? ['info', { count: event.count }, 'removed tombstones']
    : ['error', { peer: event.by }, 'cannot replicate with a peer that has removed tombstones without this node']
}

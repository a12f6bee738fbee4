/** Tells the engine which nodes store a document. `placement/` implements it for clusters with rules. */
import type { IncarnationKey, NodeId } from './messages/messages.ts'

export interface Distribution {
  /** Returns the other running nodes that store a document, or undefined if all nodes store it. */
  peersOf(key: IncarnationKey): readonly NodeId[] | undefined
  /** Whether a document's content may be sent to a node. */
  isStoredBy(node: NodeId, key: IncarnationKey): boolean
  /** Whether this node takes a document's content, or its tombstone, from peers. */
  accepts(key: IncarnationKey, isTombstone: boolean): boolean
  /** Whether a change is left to anti-entropy. `ticket` identifies a local write. */
  isLazy(key: IncarnationKey, ticket: number | undefined): boolean
}

export const fullReplication: Distribution = {
  peersOf: () => undefined,
  isStoredBy: () => true,
  accepts: () => true,
  isLazy: () => false,
}

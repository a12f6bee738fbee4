import type { AntiEntropyFigures } from './anti-entropy/figures.ts'

/** Replication state and counters of a node, for status pages and tests. */
export interface NodeStatus {
  /** Number of document incarnations with durable content, including deleted ones. */
  readonly lives: number
  /** A hash of all documents without a placement rule, as 16 hex digits. Equal on two nodes with the same content. */
  readonly digest: string
  /** Bytes waiting to be stored. */
  readonly unstoredBytes: number
  /** Number of unacknowledged pushes. */
  readonly pushes: number
  /** Number of changes waiting for their dependencies. */
  readonly early: number
  /** The number of received changes that were new. */
  readonly applied: number
  /** The number of received changes that were already known. */
  readonly duplicates: number
  /** Number of changes received through anti-entropy because gossip missed this node. */
  readonly repaired: number
  /** The highest hop count of any pushed change received. */
  readonly hopsMax: number
  /** The number of pushes sent, and the number resent after a timeout or at a peer's request. */
  readonly pushed: number
  /** The number of changes that were sent again because they were not acknowledged. */
  readonly repeated: number
  /** Statistics of the periodic comparisons with peers. */
  readonly antiEntropy: AntiEntropyFigures
  /** The longest time for which a node of the roster has been unreachable, or 0. It counts as a difference. */
  readonly outageMs: number
  /** Total size of the messages that were compressed, before and after compression. */
  readonly plainBytes: number
  /** The size after compression of the messages that `plainBytes` counts. */
  readonly deflatedBytes: number
}

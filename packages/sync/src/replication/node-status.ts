import type { AntiEntropyFigures } from './anti-entropy/figures.ts'

/** Replication state and counters of a node, for status pages and tests. */
export interface NodeStatus {
  /** Incarnations of documents with durable content, deleted ones included. */
  readonly lives: number
  /** 16 hex digits, equal on two nodes with the same content. */
  readonly digest: string
  /** Bytes waiting to be stored. */
  readonly unstoredBytes: number
  /** Number of unacknowledged pushes. */
  readonly pushes: number
  /** Number of changes waiting for their dependencies. */
  readonly early: number
  readonly applied: number
  readonly duplicates: number
  /** Changes that came by anti-entropy, after gossip had missed this node. */
  readonly repaired: number
  /** The highest hop count of any pushed change received. */
  readonly hopsMax: number
  /** Pushes sent, and those repeated because they were not confirmed in time. */
  readonly pushed: number
  readonly repeated: number
  readonly antiEntropy: AntiEntropyFigures
  /** Bytes of deflated messages, before and after deflating. */
  readonly plainBytes: number
  readonly deflatedBytes: number
}

/** Types that track document parts (changes and snapshots) from a peer or a local write to the store. */
import type { ChangeHeader } from '@joinery/core'
import type { Cause, FrontierEntry, NodeId } from '../messages/messages.ts'

/** How a part (a change or snapshot) reached this node. */
export interface Via {
  readonly from: NodeId
  readonly cause: Cause
  readonly hops: number
  /** Marks (two-byte ids) of the other nodes that the part was already sent to. */
  readonly told: readonly number[]
  /** Whether the part came from another region. */
  readonly foreign: boolean
}

/** Returns the `Via` for a part that this node derived from its own data. */
export function byItself(node: NodeId): Via {
  return { from: node, cause: 'repair', hops: 0, told: [], foreign: false }
}

/** A change or snapshot that has been applied but is not yet durable. */
export interface StagedPart {
  readonly bytes: Uint8Array
  /** The frontier entries that this part advances: one actor's for a change, all actors' for a snapshot. */
  readonly knows: readonly FrontierEntry[]
  /** Headers of the changes in this part. */
  readonly headers: readonly ChangeHeader[]
  /** Absent if the part was created or submitted locally, in which case no other node has it yet. */
  readonly via?: Via | undefined
  /** Ticket of the local write that produced this part. */
  readonly ticket?: number
}

/** A write that has been passed to the store but is not yet durable. */
export interface PendingWrite {
  readonly write: number
  /** Number of staged parts in this write; 0 if it only compacts durable ones. */
  readonly count: number
  readonly kind: 'append' | 'replace' | 'end'
  /** Stored size of the document after this write. */
  readonly logBytes: number
  /** The value of `DocumentReplica.rewrites` when the write was issued. */
  readonly rewrites: number
}

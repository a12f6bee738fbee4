/**
 * Inputs and outputs of a node's engine. The engine does no I/O: its host sends messages, writes to the store and sets
 * timers as the outputs request, and passes results, messages and timer events back as inputs.
 *
 * The transport must authenticate peers, deliver complete messages of up to `messageBytesMax`, and drop messages rather
 * than queue them without bound. It may lose, duplicate and reorder messages.
 *
 * The store must apply each write atomically, and the host reports `stored` once the write would survive power loss.
 * Each document has at most one pending write, and different documents may be written concurrently.
 *
 * Fields named `life` and `lives` hold incarnations of documents.
 */
import type { ActorId, ChangeHeader, SchemaDoc } from '@joinery/core'
import type { Compression } from '../session/wire/compression.ts'
import type { ReplicationLimits } from './limits.ts'
import type { Cause, IncarnationKey, MemberState, NodeId, RosterEntry } from './messages/messages.ts'
import type { Roster } from './roster.ts'
import type { Signing } from './signing.ts'

/** Stored metadata of an incarnation, read when the node starts. */
export interface StoredIncarnation extends IncarnationKey {
  readonly ended: boolean
  /** The summary from the last write. If absent, the document is loaded to compute it. */
  readonly summary?: string
}

/** An atomic write to one incarnation. */
export interface IncarnationWrite extends IncarnationKey {
  /** An increasing id, which the host passes back in the `stored` input. */
  readonly write: number
  /**
   * - `append`: add these parts to the log, or begin the incarnation with them.
   * - `replace`: replace everything with these parts.
   * - `end`: replace everything with a single part, the tombstone.
   */
  readonly kind: 'append' | 'replace' | 'end'
  /** Changes and snapshots, to load in this order. */
  readonly parts: readonly Uint8Array[]
  /** Store this and pass it back in `StoredIncarnation`, so that startup need not load every document. */
  readonly summary: string
}

/** Makes one change to a document and returns its bytes: `(document) => document.change(…)`. */
export type WriteChange = (document: SchemaDoc) => Uint8Array | undefined

export type Input =
  /** The first input, which lists the documents in the store. */
  | { readonly type: 'start'; readonly lives: readonly StoredIncarnation[] }
  /** A message arrived. */
  | { readonly type: 'message'; readonly from: NodeId; readonly bytes: Uint8Array }
  /** External gossip reports that a node has new data. The engine compares digests with it after a short delay. */
  | { readonly type: 'doorbell'; readonly node: NodeId }
  /** Pushes the batched changes now, because a caller waits for their second copy. */
  | { readonly type: 'flush' }
  /** The timer requested by a `wake` output has fired. Premature or repeated wakes are harmless. */
  | { readonly type: 'wake' }
  /** Change or create a document. `write` is called once, possibly later, and not at all if the edit is refused. */
  | { readonly type: 'edit'; readonly life: IncarnationKey; readonly ticket: number; readonly write: WriteChange }
  /** Admit changes made elsewhere, such as by this node's clients. The host has checked limits and permissions. */
  | {
      readonly type: 'submit'
      readonly life: IncarnationKey
      readonly ticket: number
      readonly changes: readonly Uint8Array[]
    }
  /** Delete a document. This incarnation never comes back. */
  | { readonly type: 'end'; readonly life: IncarnationKey; readonly ticket: number }
  /** A write is durable. */
  | { readonly type: 'stored'; readonly write: number }
  /** A write failed and stored nothing. The engine retries it after a delay. */
  | { readonly type: 'store-failed'; readonly write: number }
  /** The result of `load`: stored snapshots and changes, in order. A `summary` mismatch marks them as damaged. */
  | {
      readonly type: 'loaded'
      readonly life: IncarnationKey
      readonly parts: readonly Uint8Array[]
      readonly summary?: string
    }
  /** A stored document cannot be read. The engine replaces it with a copy fetched from peers. */
  | { readonly type: 'damaged'; readonly life: IncarnationKey }
  /** A node that the transport or the configuration knows of. */
  | { readonly type: 'peer'; readonly node: NodeId; readonly region: string; readonly address: string }
  /** Set the presence of this node: at most `presenceBytesMax`, never stored, and forgotten unless it is renewed. */
  | { readonly type: 'presence'; readonly state: Uint8Array }
  /** Announce that this node is leaving permanently, so that other nodes stop probing it. */
  | { readonly type: 'leave' }
  /** Record in the roster that another node will not return. */
  | { readonly type: 'forget'; readonly node: NodeId }
  /** Stop reporting the shards that were lost with this node's former store. */
  | { readonly type: 'accept-loss' }

/** An action that the replication engine asks its host to perform, or an outcome that it reports. */
export type Output =
  | { readonly type: 'send'; readonly to: NodeId; readonly bytes: Uint8Array; readonly cause: Cause | 'control' }
  | { readonly type: 'write'; readonly write: IncarnationWrite }
  /** Read a document from the store, and respond with `loaded` or `damaged`. */
  | { readonly type: 'load'; readonly life: IncarnationKey }
  /** Send `wake` at this time. Replaces the previous request. */
  | { readonly type: 'wake'; readonly atMs: number }
  /** An edit, submission or deletion is durable on this node. */
  | { readonly type: 'admitted'; readonly ticket: number; readonly headers: readonly ChangeHeader[] }
  /** An edit, submission or deletion was refused. `error` is a `ReplicationError` or whatever `write` threw. */
  | { readonly type: 'refused'; readonly ticket: number; readonly error: Error }
  /**
   * A peer has stored this node's changes up to `counter`. Emitted once per peer that acknowledges a push. For a change
   * too large to push, emitted only until one peer has it.
   */
  | {
      readonly type: 'replicated'
      readonly life: IncarnationKey
      readonly actor: ActorId
      readonly counter: number
      readonly by: NodeId
    }
  /** A document was changed or deleted by a peer. */
  | { readonly type: 'changed'; readonly life: IncarnationKey; readonly headers: readonly ChangeHeader[] }
  /** This node switched to a new actor, because a restore from backup lost its own changes that peers still have. */
  | { readonly type: 'renewed'; readonly life: IncarnationKey }
  /**
   * An actor wrote two histories. If there is a proof, the actor's changes from the fork onwards are removed from the
   * document. Emitted again if an earlier fork is found.
   */
  | {
      readonly type: 'forked'
      readonly life: IncarnationKey
      readonly actor: ActorId
      readonly from: NodeId
      /** The fork proof, encoded as in docs/protocol/replication.md. Absent if changes are not signed. */
      readonly proof?: Uint8Array
    }
  /** A peer has different content for the same document version, and there is no majority for either. */
  | { readonly type: 'diverged'; readonly life: IncarnationKey }
  /** A document has grown beyond `lifeBytesMax`, so it cannot be replicated to peers that have no copy yet. */
  | { readonly type: 'too-large'; readonly life: IncarnationKey; readonly bytes: number }
  /** This node refused data from a peer. `code` gives the reason. */
  | { readonly type: 'peer-refused'; readonly from: NodeId; readonly code: string }
  /** A damaged document is complete again. */
  | { readonly type: 'repaired'; readonly life: IncarnationKey }
  /** A node's presence changed. `state` is undefined if it was not renewed in time. */
  | { readonly type: 'presence'; readonly node: NodeId; readonly state: Uint8Array | undefined }
  /** A node of the roster is reachable again after an outage. */
  | { readonly type: 'returned'; readonly node: NodeId; readonly downMs: number }
  /** The state or address of a member changed. */
  | { readonly type: 'member'; readonly node: NodeId; readonly state: MemberState; readonly address: string }

/**
 * Selects the actor that this node uses to write to a document.
 *
 * - `own`: the node's current actor.
 * - `new`: an actor that was never used, because changes by the current one were lost or the store was restored or
 *   copied. It becomes the node's actor, at least for this document.
 */
export type ActorChoice = 'own' | 'new'

/** What a node needs to keep a durable roster. */
export interface RosterOptions {
  /** The stored entries. */
  readonly entries: readonly RosterEntry[]
  /** Identifies the node's store. */
  readonly storeId: string
  /** Tells whether the node was told to join addresses, and whether it has reached all of them. */
  readonly joins: () => 'none' | 'pending' | 'reached'
  /** Called inside `handle` with each entry to store. It is no `Output`, because hosts may expect a closed set. */
  readonly onChange: (entry: RosterEntry, before: RosterEntry | undefined) => void
}

export interface NodeOptions {
  readonly node: NodeId
  readonly region: string
  /** The transport address advertised to other nodes. */
  readonly address?: string
  /** Opens a document from its stored snapshots and changes, or creates one if `parts` is empty. */
  readonly open: (key: IncarnationKey, parts: readonly Uint8Array[], actor: ActorChoice) => SchemaDoc
  /**
   * Returns a document's next incarnation, which must be the same on all nodes. If edits are concurrent with a
   * deletion, the document moves to that incarnation. Without a successor, those edits are discarded.
   */
  readonly successor?: (key: IncarnationKey) => IncarnationKey | undefined
  /** Returns a random integer from 0 to `bound` - 1. */
  readonly random: (bound: number) => number
  /** The hash key for digests: 16 secret bytes that all nodes of the cluster share. */
  readonly digestKey: Uint8Array
  readonly compression?: Compression
  /** Signs this node's changes and refuses unsigned ones. Either all nodes of a cluster sign, or none. */
  readonly signing?: Signing
  /** Set to false to choose peers by hash and chance alone, regardless of round-trip time and loss. */
  readonly measureLinks?: boolean
  /** A fixed set of members, for simulations of many nodes. */
  readonly roster?: Roster
  /** Makes the node remember its peers, and whether it has synced with them. */
  readonly durableRoster?: RosterOptions
  readonly limits?: Partial<ReplicationLimits>
}

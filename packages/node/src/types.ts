/** Options and interface of a node. */
import type { ActorId, ChangeHeader, Doc, VersionVector } from '@joinery/core'
import type { MemoryPressure, Scheduler, Store, StoreError } from '@joinery/sync'
import type {
  NodeStatus as EngineStatus,
  Fork,
  MemberNews,
  MemoryUse,
  ReplicationLimits,
} from '@joinery/sync/replication'
import type { NodeTransport, NodeTransportFigures, TransportPeer } from '@joinery/transport/nodes'
import type { NodeLimits } from './limits.ts'
import type { NodeObserver } from './observer.ts'
import type { NodeSigning } from './signing.ts'
import type { DocumentListener } from './watched-documents.ts'

/** The identity, storage and network of a node. */
export interface NodeOptions {
  /** Name of the node, unique in its cluster: 1 to 128 bytes. */
  readonly node: string
  /** Region name. Nodes prefer peers in their own region. */
  readonly region: string
  /** A store for this node's exclusive use. It stays open when the node stops. */
  readonly store: Store
  /** The transports to use, which must not be open yet. If the list is empty, the node runs standalone. */
  readonly transports: readonly NodeTransport[]
  /** A 16-byte secret shared by all nodes of the cluster. Derive it with `clusterKeys`. */
  readonly digestKey: Uint8Array
  /** Returns the Unix time in milliseconds. */
  readonly wallMs: () => number
  /** Must use a monotonic clock. */
  readonly scheduler: Scheduler
  /** Returns cryptographically secure random bytes. */
  readonly randomBytes: (count: number) => Uint8Array
  /** Enables signed changes. All nodes of the cluster must then sign. */
  readonly signing?: NodeSigning
  /** Tells the node when to evict documents from memory. */
  readonly memoryPressure?: MemoryPressure
  /**
   * Makes the cluster remove the tombstones of documents that were deleted at least this long ago, once every node of
   * the roster has them. A node that misses a removal is fenced. By default, tombstones are permanent.
   */
  readonly keepDeletedMs?: number
  /** Receives events for logs and metrics. */
  readonly observer?: NodeObserver
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<NodeLimits>
  /** Overrides individual limits and intervals of the replication protocol. */
  readonly replication?: Partial<ReplicationLimits>
}

/** Determines when a write on a node counts as done. */
export interface EditOptions {
  /**
   * By default, a write also waits for a second node while one is connected, for at most `secondCopyMsMax`.
   *
   * - `stored`: resolves when the change is durable on this node.
   * - `replicated`: resolves when it is also durable on another node. Rejects with `NODE_NOT_REPLICATED` on timeout,
   *   or at once if the document has only one owner; the change is not rolled back.
   */
  readonly acknowledge?: 'stored' | 'replicated'
}

/** Receives the presence state of a node whenever it changes. */
export type PresenceListener = (node: string, state: Uint8Array | undefined) => void

/** Which document changed, and whether this node or another one changed it. */
export interface DocumentNews {
  /** The name of the changed document. */
  readonly document: string
  /** `local` if this node made the change, `remote` if it was received. */
  readonly origin: 'local' | 'remote'
}

/** A node's identity, peers and replication state at one moment. */
export interface NodeStatus {
  /** The node's name, unique within its cluster. */
  readonly node: string
  /** The region in which the node runs. */
  readonly region: string
  /** The addresses advertised to other nodes, separated by spaces. */
  readonly address: string
  /** The node's latest actor id. Changes whenever the node has lost data. */
  readonly actor: string
  /** Identifies the node's store. */
  readonly storeId: string
  /** The nodes that are currently connected. */
  readonly peers: readonly TransportPeer[]
  /** All known nodes, including those that are gone. */
  readonly members: readonly MemberNews[]
  /** The counters and state of the replication engine. */
  readonly replication: EngineStatus
  /** Whether the node signs and verifies changes. */
  readonly isSigned: boolean
  /** The authors whose changes, including placement rules, were rejected because `signers` does not list them. */
  readonly unknownSigners?: readonly string[]
  /** The most recently detected forks: actors that wrote two different histories. */
  readonly forks: readonly Fork[]
  /** Traffic statistics of the node's transports. */
  readonly transport: NodeTransportFigures
  /** What the node keeps in memory. */
  readonly memory?: MemoryUse
}

/** A running peer that stores documents and replicates them with other nodes, without a central server. */
export interface JoineryNode {
  /**
   * Stays connected to the node at this address and discovers other nodes through it. Returns a function that stops
   * reconnecting; an open connection remains while it is in use. Throws `TRANSPORT_ADDRESS`.
   */
  join(address: string): () => void
  /** Schedules a sync with a node, e.g. when external gossip says it has new data. Unknown nodes are ignored. */
  doorbell(node: string): void
  /** Simulates a network partition: no messages are sent or received. Local reads and writes still work. */
  isIsolated: boolean
  /**
   * Set when the store is unusable until reopened. The node then neither sends nor receives messages, and rejects all
   * calls with `REPLICATION_STORE`. Restart the node to recover.
   */
  readonly storeLost: StoreError | undefined
  /** Set while the disk is full. Edits are rejected with `REPLICATION_STORE`; reads still work. */
  readonly storeFull?: StoreError | undefined
  /**
   * Changes a document, creating it if necessary. `write` is called once with the current document; if it throws,
   * nothing changes and the promise rejects. Resolves to the change headers (empty if `write` changed nothing).
   */
  edit(document: string, write: (doc: Doc) => void, options?: EditOptions): Promise<readonly ChangeHeader[]>
  /**
   * Applies changes or snapshots made elsewhere; the caller must check limits and permissions. Resolves when they are
   * durable, even if already known. Changes with missing dependencies wait in memory. Throws `REPLICATION_MALFORMED`,
   * also for missing dependencies if placement rules keep the document on other nodes.
   */
  submit(document: string, parts: readonly Uint8Array[]): Promise<void>
  /** Reads a document. Throws `NODE_DOCUMENT_MISSING`. */
  read<T>(document: string, look: (doc: Doc) => T): Promise<T>
  /**
   * Deletes a document on all nodes. A concurrent edit on another node restores the whole document, unless changes are
   * signed. Throws `NODE_DOCUMENT_MISSING`.
   */
  delete(document: string): Promise<void>
  /** Returns the sorted names of the documents that this node stores. See also `NodePlacement.list`. */
  documents(): string[]
  /** Returns the actor id that this node uses to write to a document. A document restored from peers has its own id. */
  actorOf(document: string): ActorId
  /**
   * Returns the changes of a document after a version, in causal order. Returns undefined if the document does not
   * exist or the changes were compacted into a snapshot. Signed changes are never compacted.
   */
  changesSince(document: string, version: VersionVector): readonly Uint8Array[] | undefined
  /**
   * Calls a listener for each change of a document as it is applied (before it is durable), and when the document must
   * be read again. The document need not exist yet. While placement rules keep it on other nodes, all events are
   * `reset`. Returns an unsubscribe function.
   */
  watch(document: string, listener: DocumentListener): () => void
  /**
   * Publishes this node's presence to all other nodes. Presence is never stored, and expires unless renewed within
   * `presenceMsMax`. Throws `NODE_PRESENCE_TOO_LARGE`.
   */
  setPresence(state: Uint8Array): void
  /** The presence of all nodes, this one included. */
  presence(): ReadonlyMap<string, Uint8Array>
  /** Calls a listener when a node's presence changes (undefined on expiry). Returns an unsubscribe function. */
  watchPresence(listener: PresenceListener): () => void
  /** Calls a listener, which must not throw, for every change of any document. Returns an unsubscribe function. */
  subscribe(listener: (news: DocumentNews) => void): () => void
  /** Returns the node's identity, peers and replication state. */
  status(): NodeStatus
  /**
   * Stops accepting writes in preparation for `stop`, and resolves when another node has all of this node's data. On
   * timeout or abort, rejects with `NODE_NOT_HANDED_OVER` and accepts writes again. Under placement rules, the node
   * first retires, and its shards move to their new owners.
   */
  handOver(signal?: AbortSignal): Promise<void>
  /**
   * Finishes pending writes and closes the transports. Idempotent. With `leave`, may reject like `handOver`, in which
   * case the node keeps running.
   */
  stop(options?: StopOptions): Promise<void>
}

/** Determines whether a stopping node also leaves its cluster. */
export interface StopOptions {
  /** Leave the cluster permanently: hand over all data first, and notify the other nodes. */
  readonly leave?: boolean
  /** Leave even if no other node has all of this node's data. */
  readonly force?: boolean
}

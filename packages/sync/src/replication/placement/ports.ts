/** Inputs, outputs and state of `PlacedEngine`, in addition to those of `../ports.ts`. */
import type { Actor, SchemaDoc } from '@joinery/core'
import type { CollectionInput, CollectionOptions, CollectionOutput } from '../collection/ports.ts'
import type { IncarnationKey, NodeId } from '../messages/messages.ts'
import type { Input, NodeOptions, Output, WriteChange } from '../ports.ts'
import type { Peer } from '../roster.ts'

/** Determines which nodes store the documents whose names match a pattern. */
export interface PlacementRule {
  /** A document name, or a prefix followed by `*`. The most specific pattern applies. */
  readonly pattern: string
  /** The number of nodes that store each document. Default: all of `nodes`, or else 3. */
  readonly copies?: number
  /** Only nodes in these regions store the documents. Default: all regions. */
  readonly regions?: readonly string[]
  /** Only these nodes store the documents. Default: all declared nodes. */
  readonly nodes?: readonly string[]
  /** Whether changes wait for anti-entropy instead of being pushed to the other owners. */
  readonly lazy?: boolean
  /** Whether nodes outside `regions` and `nodes` are also forbidden to read, write and list the documents. */
  readonly confined?: boolean
  /**
   * The number of documents in each of the 256 shards, if it is fixed. The nodes of a region then get equal shares.
   * Clusters and catalogs set it.
   */
  readonly weights?: readonly number[]
}

/** A change of the placement. */
export type PlacementChange =
  /** Adds or replaces a rule, and declares all running members that were never declared. */
  | { readonly kind: 'place'; readonly rule: PlacementRule }
  | { readonly kind: 'unplace'; readonly pattern: string }
  /** Takes all shards from a node, until it is declared again. With `acceptLoss`, even if that costs data or copies. */
  | { readonly kind: 'retire'; readonly node: NodeId; readonly acceptLoss?: boolean }
  /** Reverses `retire`. New nodes declare themselves. */
  | { readonly kind: 'declare'; readonly node: NodeId }

/** What a change of the placement does to the documents of one pattern, except those with a more specific one. */
export interface PlannedMove {
  /** The pattern of a rule before or after the change. */
  readonly pattern: string
  /** The number of shards into which the documents are divided. */
  readonly shards: number
  /** The number of shards whose owners change. */
  readonly shardsMoved: number
  /** The number of nodes that store each document before the change. */
  readonly copiesBefore: number
  /** The number of nodes that store each document after the change. */
  readonly copiesAfter: number
  /** The regions that store none of the documents before the change, and some after it. */
  readonly regionsGained: readonly string[]
  /** The regions that store some of the documents before the change, and none after it. */
  readonly regionsLost: readonly string[]
}

/** The effects of a change of the placement. */
export interface PlacementPlan {
  /** The patterns whose documents move, sorted. */
  readonly moves: readonly PlannedMove[]
  /** Sentences on documents that may leave the regions or nodes that they were restricted to, or lack copies. */
  readonly warnings: readonly string[]
}

/** What to do with the current incarnation of a document. */
export type Access =
  | { readonly kind: 'read'; readonly look: (document: SchemaDoc) => void }
  /** With `replicated`, a `replicated` output follows `admitted` once two nodes have stored the change. */
  | { readonly kind: 'edit'; readonly write: WriteChange; readonly replicated?: boolean }
  | { readonly kind: 'submit'; readonly changes: readonly Uint8Array[] }
  | { readonly kind: 'delete' }

export type PlacedInput =
  | Input
  | CollectionInput
  /**
   * Reads or writes a document wherever it is stored, and results in `admitted` or `refused`. Works for all documents,
   * and must replace `edit`, `submit` and `end` for those for which `isRouted` returns true.
   */
  | {
      readonly type: 'access'
      readonly ticket: number
      readonly document: string
      readonly access: Access
      /** Called if the owner that answers has not caught up since its start. */
      readonly onBehind?: () => void
    }
  /** Results in `admitted` once the change is durable and in effect on this node, or in `refused`. */
  | { readonly type: 'change-placement'; readonly ticket: number; readonly change: PlacementChange }
  /** Lists the documents of the whole cluster. Results in `listed`. */
  | { readonly type: 'list'; readonly ticket: number }
  /** Asks whether other nodes could stand in for this one. Results in `admitted`, after `onResult`. */
  | { readonly type: 'check-stop'; readonly ticket: number; readonly onResult: (check: StopCheck) => void }
  /** A `drop` is durable. */
  | { readonly type: 'dropped' }
  /** A `checkpoint` is durable. */
  | { readonly type: 'recorded' }
  /** Begins or ends the `outdated` outputs for a document. */
  | { readonly type: 'watch'; readonly document: string; readonly isWatched: boolean }
  /** Sends a request to the host of another node. Results in `forwarded`. */
  | ({ readonly type: 'forward'; readonly ticket: number; readonly to: NodeId } & Forwarded)
  /** Responds to `serve`. Without a response, declines the request. */
  | { readonly type: 'served'; readonly call: number; readonly response: Uint8Array | undefined }
  /** Fetches owned documents that have not arrived yet. Results in `admitted`, whether or not that succeeds. */
  | { readonly type: 'fetch'; readonly ticket: number; readonly documents: readonly string[] }

/** A request from one host to another. A command runs at most once; a query may be repeated. */
export interface Forwarded {
  readonly kind: 'query' | 'command'
  readonly request: Uint8Array
}

/** A declined request has not run. After `silent`, it may have. */
export type ForwardOutcome = Uint8Array | 'declined' | 'silent'

export type PlacedOutput =
  | Output
  | CollectionOutput
  /**
   * Remove these incarnations from the store atomically and without tombstones, retry until that succeeds, and respond
   * with `dropped`. They are all incarnations of their documents. Only one drop is pending at a time.
   *
   * First store `records` durably: if a document returns, its old dots must not be used again.
   */
  | { readonly type: 'drop'; readonly lives: readonly IncarnationKey[]; readonly records: readonly DropRecord[] }
  /** Store this for `PlacedOptions.checkpoint`, retry until that succeeds, and respond with `recorded`. */
  | { readonly type: 'checkpoint'; readonly value: string }
  /** A watched document that other nodes own may have changed. */
  | { readonly type: 'outdated'; readonly document: string }
  | ({ readonly type: 'listed'; readonly ticket: number } & Listing)
  | { readonly type: 'forwarded'; readonly ticket: number; readonly outcome: ForwardOutcome }
  /** Another node has forwarded a request. Respond with `served`. */
  | ({ readonly type: 'serve'; readonly call: number; readonly from: NodeId } & Forwarded)
  /** The rules or the declared nodes have changed, or were loaded at the start. `warnings` are those of the plan. */
  | { readonly type: 'placement'; readonly warnings: readonly string[] }

/** Tells from which shards a node has dropped documents. It replaces an earlier record with the same name. */
export interface DropRecord {
  readonly name: string
  readonly value: string
}

/** The documents of a cluster. */
export interface Listing {
  /** The sorted names of the documents that this node may read. */
  readonly documents: readonly string[]
  /** The shards, such as `eu/*#17`, whose documents may be missing because their nodes did not respond. */
  readonly unanswered: readonly string[]
  /** Present if some shards were listed only by nodes that have not caught up since they started. */
  readonly isBehind?: true
}

/** Whether a node can be stopped without making data unavailable or outdated. */
export interface StopCheck {
  /** True if `shards` is 0. */
  readonly mayStop: boolean
  /** The number of its shards of which no other node has a current copy. Data without a rule counts as one shard. */
  readonly shards: number
  /** The other owners of those shards. They are unreachable, or still catching up. */
  readonly nodes: readonly string[]
}

export interface PlacedOptions extends NodeOptions, CollectionOptions {
  /** The name of every document's first incarnation. */
  readonly firstIncarnation: string
  readonly successor: (key: IncarnationKey) => IncarnationKey | undefined
  /** The value of the last `checkpoint` output that was stored, unless the store was restored or copied since. */
  readonly checkpoint?: string | undefined
  /** The stored records of all drops. `open` must pass its actor through `PlacedEngine.actorFor`. */
  readonly drops: readonly DropRecord[]
  /** Returns an actor of this node that was never used. It need not be stored. */
  readonly newActor: () => Actor
  /** Like `open`, for a document that other nodes store. Must not write anything to the disk. */
  readonly openBorrowed: (key: IncarnationKey, parts: readonly Uint8Array[], actor: Actor) => SchemaDoc
}

/** A rule and the state of its shards, as one node sees them. */
export interface RuleStatus extends Omit<PlacementRule, 'weights'> {
  /** The number of nodes that should store each document. */
  readonly copies: number
  /** The number of shards into which the rule's documents are divided. */
  readonly shards: number
  /** The number of shards that this node owns. */
  readonly owned: number
  /** The number of shards with fewer running owners than `copies`. */
  readonly underReplicated: number
  /** The number of shards without a running owner. */
  readonly unavailable: number
}

/** A declared node, with the figures that it last reported. */
export interface PlacedNode extends Peer {
  /** Whether the node was retired, and so owns no shards. */
  readonly isRetired: boolean
  /** Whether the node is believed to be running. */
  readonly isUp: boolean
  /** The number of shards that the node owns. */
  readonly shards: number
  /** The number of documents it has yet to hand over. Absent if it is down or a new report is awaited. */
  readonly handingOver?: number
}

/** The progress of one node in moving the documents that it no longer owns. */
export interface HandOverStatus {
  /** The number of documents that the node still stores. */
  readonly remaining: number
  /** The number of documents that it has dropped since the placement changed or the node started. */
  readonly done: number
  /** The number of remaining documents that all owners have confirmed. They are dropped once their whole shard is. */
  readonly copied?: number
  /** The owners of the remaining documents. */
  readonly to: readonly string[]
}

/** The placement of a cluster's documents, as one node sees it. */
export interface PlacementStatus {
  /** Equal on nodes that have the same rules and declared nodes. */
  readonly version: string
  /** The rules, sorted by pattern. */
  readonly rules: readonly RuleStatus[]
  /** The declared nodes, sorted by name. */
  readonly nodes: readonly PlacedNode[]
  /** The documents that are leaving this node. */
  readonly handOver: HandOverStatus
  /** The number of this node's shards for which other nodes may still have documents to hand over. */
  readonly receiving: number
}

/**
 * The messages between nodes. Any of them may be lost, duplicated or reordered; none depends on another arriving.
 *
 * Fields named `life` and `lives` hold incarnations of documents, as in `../ports.ts`.
 *
 *     version (1 byte)  kind (1 byte)  body
 */
import type { ActorId } from '@joinery/core'
import type { Hash64 } from '../hash64.ts'
import type { Boundary } from './boundaries.ts'
import type { ForkProof } from './fork-proof.ts'

/** Name of a node: 1 to 128 bytes, unique in the cluster, authenticated by the transport. */
export type NodeId = string

/** Identifies an incarnation, the unit of replication. Deleting and recreating a document starts a new one. */
export interface IncarnationKey {
  /** The id of the document. */
  readonly document: string
  /** Identifies one lifetime of the document, from its creation to its deletion. */
  readonly incarnation: string
}

/** Either an incarnation's changes in causal order, possibly preceded by a snapshot, or its tombstone. */
export interface IncarnationChanges extends IncarnationKey {
  /** Whether the incarnation is deleted. If so, the only part is its tombstone. */
  readonly ended: boolean
  readonly parts: readonly Uint8Array[]
}

/**
 * - `live`: new changes, pushed from node to node.
 * - `repair`: changes that a peer was found to lack.
 */
export type Cause = 'live' | 'repair'

export interface ChangesMessage {
  readonly kind: 'changes'
  /** The id used to acknowledge this push; 0 if no acknowledgement is wanted. */
  readonly push: number
  /** Number of times the changes were forwarded. */
  readonly hops: number
  readonly cause: Cause
  /** Two-byte ids of the nodes that this push or an earlier one has sent these changes to. */
  readonly told: readonly number[]
  /** Whether the changes came from another region, in which case they have already been pushed to all regions. */
  readonly foreign: boolean
  /** Whether the sender has more changes, which the receiver should request after storing these. */
  readonly more: boolean
  readonly lives: readonly IncarnationChanges[]
}

/** Creates a message with changes that a peer is missing. `more` asks it to request the rest afterwards. */
export function repairMessage(lives: readonly IncarnationChanges[], more: boolean): ChangesMessage {
  return { kind: 'changes', push: 0, hops: 0, cause: 'repair', told: [], foreign: false, more, lives }
}

/** A push of new changes in the compact encoding of `short-changes.ts`. */
export interface ShortChangesMessage extends Pick<ChangesMessage, 'push' | 'hops' | 'told' | 'foreign'> {
  readonly kind: 'short-changes'
  /** Checksum of the delta-encoded changes and their document keys. Verified after decoding. */
  readonly check: number
  readonly changes: Uint8Array
}

/** Asks a peer to resend delta-encoded pushes in full, because their base changes are missing. */
export interface WantWholeMessage {
  readonly kind: 'want-whole'
  readonly pushes: readonly number[]
}

/** Acknowledges that the sender has durably stored the changes in these pushes. */
export interface AckMessage {
  readonly kind: 'ack'
  readonly pushes: readonly number[]
}

/** One cell of a rateless set sketch. */
export interface Cell {
  readonly count: number
  readonly sum: Hash64
  /** XOR of the checksums of the items in this cell. */
  readonly check: number
}

/** First step of a comparison: the digest of all the sender's documents, and the requested cells of its sketch. */
export interface DigestMessage {
  readonly kind: 'digest'
  readonly root: Hash64
  readonly count: number
  /** Index of the first cell. */
  readonly from: number
  readonly cells: readonly Cell[]
}

/** Reply to a digest: the sender has the same one. */
export interface EqualMessage {
  readonly kind: 'equal'
  readonly root: Hash64
}

/** Reply to a digest that differs from the sender's: requests cells of the receiver's sketch. */
export interface MoreMessage {
  readonly kind: 'more'
  readonly root: Hash64
  readonly from: number
  readonly count: number
}

/** Identifies an actor's latest change in a node's copy of a document. */
export interface FrontierEntry {
  readonly actor: ActorId
  readonly counter: number
  /** The chained checksum of the actor's history up to `counter`. */
  readonly check: number
}

/** A node's frontier for one incarnation: the last change it has from each actor. */
export interface IncarnationFrontier extends IncarnationKey {
  readonly ended: boolean
  /** Entries sorted by actor, in the range (`after`, `through`]. The last page has no upper bound. */
  readonly entries: readonly FrontierEntry[]
  readonly after: string
  /** The last actor that this page covers. Empty on the last page. */
  readonly through: string
}

/** Last step of a comparison: frontiers of the differing documents, so the receiver can send what is missing. */
export interface FrontiersMessage {
  readonly kind: 'frontiers'
  /** Whether `lives` lists all of the sender's documents. */
  readonly complete: boolean
  /** Whether this is a reply to frontiers. If so, the receiver sends missing changes but no frontiers. */
  readonly answer: boolean
  /** Items in the receiver's digest that the sender does not have. */
  readonly unknown: readonly Hash64[]
  readonly lives: readonly IncarnationFrontier[]
}

/** An inclusive range of one actor's counters. */
export interface WantedRange {
  readonly actor: ActorId
  readonly from: number
  readonly to: number
}

/** Requests missing dependencies. */
export interface WantMessage {
  readonly kind: 'want'
  readonly life: IncarnationKey
  readonly ranges: readonly WantedRange[]
}

/** A piece of a payload that is too large for one message. */
export interface PartMessage {
  readonly kind: 'part'
  readonly life: IncarnationKey
  readonly ended: boolean
  /** Hash of the whole payload. Identifies the transfer in requests for further pieces. */
  readonly transfer: Hash64
  readonly total: number
  readonly offset: number
  readonly bytes: Uint8Array
}

/** Requests the piece of a transfer that begins at an offset. */
export interface WantPartMessage {
  readonly kind: 'want-part'
  readonly life: IncarnationKey
  readonly transfer: Hash64
  readonly offset: number
}

/** A range of sorted digest items, starting where the previous range ends. Carries the items or just their sum. */
export interface ItemRange {
  /** Exclusive upper bound; absent for the last range. */
  readonly end?: Hash64
  readonly count: number
  readonly sum: Hash64
  /** The items themselves. Present only for small ranges. */
  readonly items?: readonly Hash64[]
}

/** Ranges of the sender's items, for the receiver to compare with its own. Used if a sketch would be too large. */
export interface RangesMessage {
  readonly kind: 'ranges'
  readonly from: Hash64
  readonly ranges: readonly ItemRange[]
}

/** A hash of the sender's document state. A receiver at the same version checks it against its own hash. */
export interface ChecksumMessage {
  readonly kind: 'checksum'
  readonly life: IncarnationKey
  readonly item: Hash64
  readonly state: Hash64
  /** Whether the receiver should reply with its own hash. */
  readonly answer: boolean
}

/** Proofs that actors signed two histories. Each node checks a new proof and passes it on once. */
export interface ForksMessage {
  readonly kind: 'forks'
  readonly forks: readonly { readonly life: IncarnationKey; readonly proof: ForkProof }[]
}

/** The sender's history of an actor, which lets the receiver find where its own history diverges. */
export interface ChainMessage {
  readonly kind: 'chain'
  readonly life: IncarnationKey
  readonly actor: ActorId
  /** The last counter and chain check of each recent change, ascending and without gaps. */
  readonly boundaries: readonly Boundary[]
  /** The renamed actors that own branches of `actor`, as far as the sender knows. */
  readonly heirs: readonly ActorId[]
}

/** What a node believes about another. A silent node is `suspect` before it is `dead`; `left` is deliberate. */
export type MemberState = 'alive' | 'suspect' | 'dead' | 'left'

/** An update on the state of one member. */
export interface MemberNews {
  /** The node's name, unique within its cluster. */
  readonly node: string
  /** The region in which the member runs. */
  readonly region: string
  /** The member's transport address. */
  readonly address: string
  /** Orders the updates about a member, which raises this number to refute a suspicion. */
  readonly incarnation: number
  /** Whether the member is believed to be running. */
  readonly state: MemberState
}

/** Asks whether the receiver is alive. With `target`, asks it to ping that member on the sender's behalf. */
export interface PingMessage {
  readonly kind: 'ping'
  readonly sequence: number
  readonly target: string
  readonly news: readonly MemberNews[]
}

/** Reply to a ping: the sender is alive or, if `target` is set, that member is. */
export interface PongMessage {
  readonly kind: 'pong'
  readonly sequence: number
  readonly target: string
  readonly news: readonly MemberNews[]
}

/** The likely range of a link's mean round-trip time, including a penalty for loss. */
export interface LinkCost {
  readonly lowMs: number
  readonly highMs: number
}

/** The cost of a node's best link to a region. */
export interface RegionCost extends LinkCost {
  readonly region: string
}

/** Additional reply to a ping whose `target` is its receiver. */
export interface LinksMessage {
  readonly kind: 'links'
  readonly costs: readonly RegionCost[]
}

/** What a node stores about a member of its cluster, running or not. */
export interface RosterEntry {
  /** The node's name, unique within its cluster. */
  readonly node: NodeId
  /** The region in which the node last ran. */
  readonly region: string
  /** The node's last known addresses, separated by spaces. */
  readonly address: string
  /** Empty until the node has described itself. */
  readonly storeId: string
  /** The number of times that the node has returned with another store. */
  readonly generation: number
  /** Orders the entries of one generation. */
  readonly revision: number
  /** `joining` has yet to reach an address that it was told to join. `new` has not synced either. */
  readonly state: 'unknown' | 'joining' | 'new' | 'synced'
  /** Whether the node has left, or an operator has said that it will not return. */
  readonly hasLeft: boolean
  /** The number of shards of which the node's former store had the only complete copy. */
  readonly lostShards: number
}

/** A page of the sender's roster. Sent only to nodes that have shown that they keep one. */
export interface RosterMessage {
  readonly kind: 'roster'
  /** The digest of the whole roster. */
  readonly digest: Hash64
  /** Whether the receiver should send its own roster, if that still has another digest. */
  readonly wantsReply: boolean
  readonly entries: readonly RosterEntry[]
}

/** The presence state of a node. The highest sequence number wins. */
export interface PresenceNews {
  readonly node: string
  readonly sequence: number
  readonly state: Uint8Array
}

export interface PresenceMessage {
  readonly kind: 'presence'
  readonly news: readonly PresenceNews[]
}

export type Message =
  | ChangesMessage
  | AckMessage
  | DigestMessage
  | EqualMessage
  | MoreMessage
  | FrontiersMessage
  | WantMessage
  | RangesMessage
  | PartMessage
  | WantPartMessage
  | ChecksumMessage
  | PingMessage
  | PongMessage
  | ForksMessage
  | PresenceMessage
  | ChainMessage

/** `Message` plus the engine-only kinds. A separate type, as existing external tools do not expect those kinds. */
export type EngineMessage = Message | ShortChangesMessage | WantWholeMessage | LinksMessage | RosterMessage

/** The code of each message kind, stored in the second byte of a message. */
export const kinds: Readonly<Record<EngineMessage['kind'], number>> = {
  changes: 1,
  ack: 2,
  digest: 3,
  equal: 4,
  more: 5,
  frontiers: 6,
  ranges: 7,
  part: 8,
  'want-part': 9,
  checksum: 10,
  ping: 11,
  pong: 12,
  want: 13,
  forks: 14,
  presence: 15,
  chain: 16,
  'short-changes': 17,
  'want-whole': 18,
  links: 22,
  roster: 24,
}

/** The protocol version, stored in the first byte of a message. Version 1 has all messages in this file. */
export const MESSAGE_VERSION = 1 as const

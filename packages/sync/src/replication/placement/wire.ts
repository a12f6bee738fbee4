/** The messages and procedures of docs/protocol/placement.md. Properties are listed in wire order. */
import { type ActorId, limits, Reader, Writer } from '@joinery/core'
import type { Hash64 } from '../hash64.ts'
import { documentIdBytesMax, replicationLimits } from '../limits.ts'
import { ENTRY_BYTES, entry } from '../messages/bodies.ts'
import {
  actor,
  bytes,
  type Codec,
  flag,
  hash,
  key,
  list,
  nodeId,
  oneOf,
  record,
  text,
  varint,
} from '../messages/codecs.ts'
import { type FrontierEntry, type IncarnationKey, MESSAGE_VERSION } from '../messages/messages.ts'

export const REQUEST = 19
export const RESPONSE = 20
export const SHARD = 21
export const HANDED_OVER = 23
/** The size of all but the last piece of an argument or result. */
export const PIECE_BYTES = 131_072

const { lifeBytesMax, messageBytesMax } = replicationLimits
const size = varint(lifeBytesMax)
const chunk = bytes(messageBytesMax)
const name = text(documentIdBytesMax)
const version = text(16)
/** These lists are bounded by the size of their payload. */
const many = <T>(item: Codec<T>, bytesEach: number): Codec<readonly T[]> => list(item, bytesEach, 2 ** 24)
const entries = many(entry, ENTRY_BYTES)
const parts = many(bytes(lifeBytesMax), 1)

export function encode<T>(codec: Codec<T>, value: T, kind?: number): Uint8Array {
  const writer = Writer.take()
  if (kind !== undefined) writer.append(Uint8Array.of(MESSAGE_VERSION, kind))
  codec.write(writer, value)
  const encoded = writer.bytes.slice(0, writer.length)
  writer.release()
  return encoded
}

/** Throws `CORE_DECODE_*`. */
export function decode<T>(codec: Codec<T>, input: Uint8Array): T {
  const reader = new Reader(input)
  const value = codec.read(reader)
  reader.finish()
  return value
}

/** A piece of a call's argument or result. */
interface Piece {
  readonly call: number
  /** Counts the requests of a call, except those repeated after a timeout. A response has that of its request. */
  readonly turn: number
  readonly total: number
  readonly offset: number
  readonly bytes: Uint8Array
}

export interface Request extends Piece {
  readonly procedure: number
  /** The number of bytes of the result that the caller has. */
  readonly received: number
}

export interface Response extends Piece {
  /** With `pending`, `offset` is the number of bytes of the argument that have arrived. */
  readonly state: 'pending' | 'result' | 'declined' | 'lost'
}

const piece = { call: varint(), turn: varint(), total: size, offset: size, bytes: chunk }
export const request: Codec<Request> = record<Request>({ procedure: varint(), received: size, ...piece })
export const response: Codec<Response> = record<Response>({
  state: oneOf('pending', 'result', 'declined', 'lost'),
  ...piece,
})

/** A message of the comparison of one shard. */
export interface ShardMessage {
  readonly version: string
  readonly shard: number
  readonly message: Uint8Array
}

export const shardMessage: Codec<ShardMessage> = record({ version, shard: varint(), message: chunk })

export interface Procedure<A, R> {
  readonly code: number
  readonly argument: Codec<A>
  readonly result: Codec<R>
  /** Whether a repeated request gets the first result, instead of running the procedure again. */
  readonly runsOnce?: boolean
}

export interface ShardReport {
  readonly shard: number
  readonly root: Hash64
  readonly count: number
  readonly isComplete: boolean
}

export interface ReportRequest {
  readonly version: string
  /** The sum of the roots of the shards that both nodes own. If it matches, the report omits these shards. */
  readonly sum: Hash64
  /** Whether to report them in any case. */
  readonly isFull: boolean
}

export interface Report {
  readonly handingOver: number
  /** The caller's shards of which the callee has documents to hand over. */
  readonly leaving: readonly number[]
  readonly shared: readonly ShardReport[]
}

export const report: Procedure<ReportRequest, Report> = {
  code: 1,
  argument: record({ version, sum: hash, isFull: flag }),
  result: record({
    handingOver: varint(),
    leaving: many(varint(), 1),
    shared: many(record({ shard: varint(), root: hash, count: varint(), isComplete: flag }), 11),
  }),
}

/** The durable state of an incarnation: its frontier, or else a tombstone that is not empty. */
export interface Offered {
  readonly key: IncarnationKey
  readonly entries: readonly FrontierEntry[]
  readonly tombstone: Uint8Array
}

export interface Offer {
  readonly version: string
  readonly offered: readonly Offered[]
}

/** Returns for each incarnation whether the callee owns it and has stored all of that state. */
export const offer: Procedure<Offer, readonly boolean[]> = {
  code: 2,
  argument: record({ version, offered: many(record({ key, entries, tombstone: chunk }), 5) }),
  result: many(flag, 1),
}

interface MatchRequest {
  readonly version: string
  readonly shard: number
  readonly items: readonly Hash64[]
}

interface Matches {
  /** For each digest item, whether the callee owns and has stored exactly that state. */
  readonly equal: readonly boolean[]
  /** Whether the callee probably has nothing of the others, so that an offer would be a detour. */
  readonly wantsContent: boolean
}

export const match: Procedure<MatchRequest, Matches> = {
  code: 7,
  argument: record({ version, shard: varint(), items: many(hash, 8) }),
  result: record({ equal: many(flag, 1), wantsContent: flag }),
}

export interface Content {
  readonly key: IncarnationKey
  readonly ended: boolean
  readonly parts: readonly Uint8Array[]
}

const content = record<Content>({ key, ended: flag, parts })

/** Returns all incarnations of a document that the callee has. */
export const copy: Procedure<string, readonly Content[]> = { code: 3, argument: name, result: many(content, 5) }

export interface BorrowRequest {
  readonly document: string
  /** The incarnation and frontier of the caller's copy. Empty if it has none. */
  readonly incarnation: string
  readonly entries: readonly FrontierEntry[]
}

export interface Loan {
  /** With `absent`, `key` is the incarnation to create. `stranded` is absent, with no whole copy reachable. */
  readonly state: 'absent' | 'whole' | 'changes' | 'stranded'
  readonly key: IncarnationKey
  readonly parts: readonly Uint8Array[]
  /** Unreachable nodes that may have an absent document. */
  readonly silent: readonly string[]
  /** Whether the owner has not caught up since its start. */
  readonly isBehind: boolean
}

export const borrow: Procedure<BorrowRequest, Loan> = {
  code: 4,
  argument: record({ document: name, incarnation: text(limits.incarnationBytesMax), entries }),
  result: record({
    state: oneOf('absent', 'whole', 'changes', 'stranded'),
    key,
    parts,
    silent: many(nodeId, 2),
    isBehind: flag,
  }),
}

export const store: Procedure<Content, 'stored' | 'deleted'> = {
  code: 5,
  argument: content,
  result: oneOf('stored', 'deleted'),
}

export interface Names {
  readonly documents: readonly string[]
  /** The shards of which these are all documents. Empty if the callee has another placement. */
  readonly complete: readonly number[]
  /** The callee's shards that have not caught up since its start. */
  readonly behind: readonly number[]
}

/** Takes the caller's version of the placement. */
export const names: Procedure<string, Names> = {
  code: 6,
  argument: version,
  result: record({ documents: many(name, 1), complete: many(varint(), 1), behind: many(varint(), 1) }),
}

/** Returns whether the callee holds all documents of this one's slice, and this one is not among them. */
export const lacks: Procedure<string, boolean> = { code: 8, argument: name, result: flag }

/** Some buckets of one pattern. */
export interface WireSlices {
  /** The position among the sorted patterns of current and removed rules, and `*`. */
  readonly pattern: number
  readonly buckets: readonly number[]
}

/** States that the callee has all documents of these slices. Returns whether it has recorded that durably. */
export const complete: Procedure<{ readonly version: string; readonly slices: readonly WireSlices[] }, boolean> = {
  code: 9,
  argument: record({ version, slices: many(record({ pattern: varint(), buckets: list(varint(255), 1, 256) }), 2) }),
  result: flag,
}

/** Announces credits. Returns the callee's actor in the document, or no actor if it cannot take them now. */
export const heir: Procedure<{ readonly version: string; readonly key: IncarnationKey }, readonly ActorId[]> = {
  code: 10,
  argument: record({ version, key }),
  result: list(actor, 1, 1),
}

/** Subscribes to documents for a while. Returns the digest item of each, or zero if the callee has none to show. */
export const watch: Procedure<readonly string[], readonly Hash64[]> = {
  code: 11,
  argument: many(name, 1),
  result: many(hash, 8),
}

/** Tells a subscriber the new digest items of documents. */
export const changed: Procedure<readonly { readonly document: string; readonly item: Hash64 }[], boolean> = {
  code: 12,
  argument: many(record({ document: name, item: hash }), 9),
  result: flag,
}

const payload = bytes(lifeBytesMax)

/** Passes a request that only reads to the callee's host, and returns the host's response. */
export const query: Procedure<Uint8Array, Uint8Array> = { code: 13, argument: payload, result: payload }

/** The same for a request that writes. */
export const command: Procedure<Uint8Array, Uint8Array> = { ...query, code: 14, runsOnce: true }

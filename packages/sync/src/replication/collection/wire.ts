/** The stamp and the procedures of docs/protocol/collection.md. Properties are listed in wire order. */
import { Reader, Writer } from '@joinery/core'
import type { Hash64 } from '../hash64.ts'
import { documentIdBytesMax } from '../limits.ts'
import { flag, hash, list, record, text, varint } from '../messages/codecs.ts'
import type { Procedure } from '../placement/wire.ts'
import { roundDocumentsMax } from './limits.ts'

/** The first byte of a stamped message, where others have the version of the protocol. */
const STAMPED = 2

export interface Stamped {
  readonly epoch: number
  /** Empty if the sender only tells its epoch. */
  readonly message: Uint8Array
}

/** Messages of epoch 0 have no stamp. */
export function stamp({ epoch, message }: Stamped): Uint8Array {
  if (epoch === 0) return message
  const writer = new Writer(message.length + 9)
  writer.byte(STAMPED)
  writer.varint(epoch)
  writer.append(message)
  return writer.finish()
}

/** Throws `CORE_DECODE_*`. */
export function readStamp(bytes: Uint8Array): Stamped {
  if (bytes[0] !== STAMPED) return { epoch: 0, message: bytes }
  const reader = new Reader(bytes, 1)
  return { epoch: reader.varint(), message: reader.view(reader.remaining) }
}

export interface Candidate {
  readonly document: string
  /** The sum of the digest items of its incarnations, which are all deleted. */
  readonly sum: Hash64
}

export interface Proposal {
  /** The epoch that the round would begin. It also identifies the round. */
  readonly epoch: number
  /** The hash of the names and stores of all members. */
  readonly members: Hash64
  /** The version of the placement. */
  readonly version: string
  /** The documents that the callee owns. Other names may be confined to nodes elsewhere. */
  readonly candidates: readonly Candidate[]
}

/** Documents, as hashes of their names. */
const documents = list(hash, 8, 2 ** 24)

/** Returns the documents whose tombstones must stay. They need not be among the candidates. */
export const propose: Procedure<Proposal, readonly Hash64[]> = {
  code: 15,
  argument: record({
    epoch: varint(),
    members: hash,
    version: text(16),
    candidates: list(record({ document: text(documentIdBytesMax), sum: hash }), 9, roundDocumentsMax),
  }),
  result: documents,
}

/** Names the documents that any member has excluded. Returns once the callee has stored its promise. */
export const promise: Procedure<{ readonly epoch: number; readonly excluded: readonly Hash64[] }, boolean> = {
  code: 16,
  argument: record({ epoch: varint(), excluded: documents }),
  result: flag,
}

/** Ends the round for an epoch without an outcome. */
export const abandon: Procedure<number, boolean> = { code: 17, argument: varint(), result: flag }

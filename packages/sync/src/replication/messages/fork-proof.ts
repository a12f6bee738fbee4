/**
 * A fork proof is two changes signed by one actor that cannot both be in its history: they share dots, or one follows
 * the other but names a different predecessor. Only the node's key can create such a pair, and anyone can verify it.
 *
 *     kind (0x1f, as a stored part)  actor  two claims: first  length  previous  content  signature
 */
import { type ActorId, CoreError, limits, Reader, Writer } from '@joinery/core'
import { hashBytes, signatureBytes } from '../signing.ts'
import { readActor } from './fields.ts'

/** The signed summary of a change, with a hash in place of its content. */
export interface Claim {
  readonly first: number
  readonly length: number
  /** Digest of the author's previous change; zeros for its first. */
  readonly previous: Uint8Array
  /** Hash of the encoded change, excluding its signature. */
  readonly content: Uint8Array
  readonly signature: Uint8Array
}

export interface ForkProof {
  readonly actor: ActorId
  readonly claims: readonly [Claim, Claim]
}

/** The first byte of a stored proof. No change, snapshot or tombstone begins with it. */
const KIND_PROOF = 0x1f

/** Returns the first counter of the fork. Both histories agree before it, unless an earlier fork can be proven. */
export function forkedFrom({ claims: [one, other] }: ForkProof): number {
  return Math.min(one.first, other.first)
}

export function writeProof(writer: Writer, { actor, claims }: ForkProof): void {
  writer.string(actor)
  for (const { first, length, previous, content, signature } of claims) {
    writer.varint(first)
    writer.varint(length)
    for (const bytes of [previous, content, signature]) writer.append(bytes)
  }
}

/** Reads a proof, copying its bytes out of the message. */
export function readProof(reader: Reader): ForkProof {
  return { actor: readActor(reader), claims: [readClaim(reader), readClaim(reader)] }
}

function readClaim(reader: Reader): Claim {
  const first = reader.varint(limits.dotCounterMax)
  const length = reader.varint(limits.dotCounterMax)
  if (first === 0 || length === 0 || first + length - 1 > limits.dotCounterMax) reader.invalid('counter out of range')
  const bytes = (count: number): Uint8Array => reader.view(count).slice()
  return { first, length, previous: bytes(hashBytes), content: bytes(hashBytes), signature: bytes(signatureBytes) }
}

/** Encodes a proof for storage as a part of its document. */
export function encodeProof(proof: ForkProof): Uint8Array {
  const writer = new Writer(512)
  writer.byte(KIND_PROOF)
  writeProof(writer, proof)
  return writer.finish()
}

export function isProof(part: Uint8Array): boolean {
  return part[0] === KIND_PROOF
}

/** Decodes a stored proof. Returns undefined if the bytes are not a valid proof. */
export function decodeProof(part: Uint8Array): ForkProof | undefined {
  if (!isProof(part)) return undefined
  const reader = new Reader(part, 1)
  try {
    const proof = readProof(reader)
    reader.finish()
    return proof
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}

/**
 * A tombstone records which actor deleted a document, when, and which changes it had seen. Concurrent tombstones
 * converge to the smaller one, with the union of the changes seen.
 *
 *     kind (0x1d)  time  actor  count  per actor, ascending: actor  last counter  check
 *     kind (0x1e)  time  actor  signature (if changes are signed)          also deletes unseen changes
 */
import { type ActorId, CoreError, compareActorIds, limits, Reader, replicaOf, Writer } from '@joinery/core'
import { readUint32, writeUint32 } from '@joinery/core/internal'
import type { ReplicationErrorCode } from '../errors.ts'
import { seenActorsMax } from '../limits.ts'
import { readActor, readCount } from '../messages/fields.ts'
import type { FrontierEntry, IncarnationKey } from '../messages/messages.ts'
import { type Signing, sameBytes, signatureBytes } from '../signing.ts'

/** Leading bytes of tombstones. No change, bundle or snapshot starts with these. */
const KIND_SEEN = 0x1d
const KIND_TOMBSTONE = 0x1e
/** Minimum encoded size of an entry: an actor with a one-byte name, a counter and a check. */
const ENTRY_BYTES = 24

export interface Tombstone {
  readonly actor: ActorId
  readonly timeMicros: number
  /** The deleting actor's frontier, sorted by actor. If absent, the deletion also discards concurrent changes. */
  readonly seen?: readonly FrontierEntry[] | undefined
  /** Present only if the cluster signs changes. */
  readonly signature?: Uint8Array
}

export function encodeTombstone({ actor, timeMicros, seen, signature }: Tombstone): Uint8Array {
  const isKnown = seen !== undefined && seen.length <= seenActorsMax
  const writer = new Writer(64)
  writer.byte(isKnown ? KIND_SEEN : KIND_TOMBSTONE)
  writer.varint(timeMicros)
  writer.string(actor)
  if (isKnown) writeSeen(writer, seen)
  if (signature !== undefined) writer.append(signature)
  return writer.finish()
}

function writeSeen(writer: Writer, seen: readonly FrontierEntry[]): void {
  writer.varint(seen.length)
  for (const { actor, counter, check } of seen) {
    writer.string(actor)
    writer.varint(counter)
    writeUint32(writer, check)
  }
}

function readSeen(reader: Reader): FrontierEntry[] {
  const seen: FrontierEntry[] = []
  for (let count = readCount(reader, ENTRY_BYTES, seenActorsMax); count > 0; count -= 1) {
    const entry = { actor: readActor(reader), counter: reader.varint(limits.dotCounterMax), check: readUint32(reader) }
    const last = seen.at(-1)
    if (last !== undefined && compareActorIds(last.actor, entry.actor) >= 0) reader.invalid('unsorted actor ids')
    seen.push(entry)
  }
  return seen
}

/** Encodes a tombstone with this node's signature. */
export function signTombstone(signing: Signing, key: IncarnationKey, tombstone: Tombstone): Uint8Array {
  return encodeTombstone({ ...tombstone, signature: signing.sign(digestOf(signing, key, tombstone)) })
}

/** Returns an error code unless a node of the cluster signed the tombstone for this document and incarnation. */
export function tombstoneRefusal(
  signing: Signing,
  key: IncarnationKey,
  tombstone: Tombstone,
): ReplicationErrorCode | undefined {
  const { actor, signature } = tombstone
  if (signature === undefined) return 'REPLICATION_UNSIGNED'
  const isSigned = signing.verify(replicaOf(actor), digestOf(signing, key, tombstone), signature)
  if (isSigned === undefined) return 'REPLICATION_SIGNER'
  return isSigned ? undefined : 'REPLICATION_SIGNATURE'
}

function digestOf(signing: Signing, { document, incarnation }: IncarnationKey, tombstone: Tombstone): Uint8Array {
  const writer = new Writer(256)
  for (const byte of 'joinery end 1\n') writer.byte(byte.charCodeAt(0))
  writer.string(document)
  writer.string(incarnation)
  writer.append(nameOf(tombstone))
  return signing.hash(writer.finish())
}

export function isTombstone(bytes: Uint8Array | undefined): boolean {
  return bytes !== undefined && (bytes[0] === KIND_TOMBSTONE || bytes[0] === KIND_SEEN)
}

/** Decodes a tombstone. Returns undefined if the bytes are not a valid one. */
export function readTombstone(bytes: Uint8Array): Tombstone | undefined {
  if (!isTombstone(bytes)) return undefined
  const reader = new Reader(bytes, 1)
  try {
    const timeMicros = reader.varint()
    const end = { timeMicros, actor: readActor(reader) }
    const seen = bytes[0] === KIND_SEEN ? readSeen(reader) : undefined
    const signature = seen === undefined && reader.remaining > 0 ? reader.view(signatureBytes) : undefined
    reader.finish()
    return { ...end, seen, ...(signature && { signature }) }
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}

/** Merges two tombstones (commutative, associative, idempotent). Returns `known` itself if nothing changes. */
export function joinTombstones(known: Uint8Array | undefined, other: Uint8Array): Uint8Array {
  if (known === undefined) return other
  const [mine, theirs] = [readTombstone(known), readTombstone(other)]
  // Signed tombstones cannot be merged without a new signature, so deterministically keep one of them.
  if (!mine || !theirs || mine.signature || theirs.signature) return isSmaller(other, known) ? other : known
  const first = isSmaller(nameOf(theirs), nameOf(mine)) ? theirs : mine
  const joined = encodeTombstone({ ...first, seen: mine.seen && theirs.seen && joinSeen(mine.seen, theirs.seen) })
  return sameBytes(joined, known) ? known : joined
}

function nameOf({ actor, timeMicros }: Tombstone): Uint8Array {
  return encodeTombstone({ actor, timeMicros })
}

function joinSeen(some: readonly FrontierEntry[], others: readonly FrontierEntry[]): FrontierEntry[] {
  const joined = new Map(some.map((entry) => [entry.actor, entry]))
  for (const entry of others) {
    const known = joined.get(entry.actor)
    if (known === undefined || isFurther(entry, known)) joined.set(entry.actor, entry)
  }
  return [...joined.values()].sort((a, b) => compareActorIds(a.actor, b.actor))
}

/** Compares by counter, and breaks ties by chain check so that all nodes choose the same history. */
function isFurther(a: FrontierEntry, b: FrontierEntry): boolean {
  return a.counter > b.counter || (a.counter === b.counter && a.check > b.check)
}

/** Returns whether the deleting actor had seen all of these frontier entries. */
export function hadSeen(tombstone: Uint8Array, entries: readonly FrontierEntry[]): boolean {
  const seen = readTombstone(tombstone)?.seen
  if (seen === undefined) return true
  const known = new Map(seen.map((entry) => [entry.actor, entry]))
  return entries.every(({ actor, counter, check }) => {
    const entry = known.get(actor)
    return entry !== undefined && (entry.counter > counter || (entry.counter === counter && entry.check === check))
  })
}

function isSmaller(a: Uint8Array, b: Uint8Array): boolean {
  const length = Math.min(a.length, b.length)
  for (let i = 0; i < length; i += 1) {
    const difference = (a[i] as number) - (b[i] as number)
    if (difference !== 0) return difference < 0
  }
  return a.length < b.length
}

/**
 * A lost document from a client that cannot make a snapshot, because it does not know all types in it. The client sends
 * the snapshots and changes that it has, and the server makes the snapshot:
 *
 *     kind (0x1b)  count  per part: length  bytes
 */
import { type ActorId, CoreError, Doc, encodeBundle, HybridClock, Reader } from '@joinery/core'
import { recoveryBytesMax } from './limits.ts'
import { SessionRefusal } from './refusal.ts'

const KIND_HISTORY = 0x1b
/** No change or snapshot is shorter, with its length. */
const PART_BYTES_MIN = 16
const READER = 'history~----------------' as ActorId

export function encodeHistory(parts: readonly Uint8Array[] | undefined): Uint8Array | undefined {
  // Behind the first byte, the layout is that of a bundle.
  return parts && encodeBundle(parts).fill(KIND_HISTORY, 0, 1)
}

export function isHistory(payload: Uint8Array): boolean {
  return payload[0] === KIND_HISTORY
}

/** Returns the snapshot that a history leads to, or the reason why there is none. The caller checks it like any snapshot. */
export function snapshotOfHistory(payload: Uint8Array): Uint8Array | SessionRefusal {
  try {
    const doc = Doc.load(partsOf(payload), { actor: { id: READER, clock: new HybridClock(() => 0) } })
    if (doc.missing().length > 0)
      return new SessionRefusal('malformed', 'a history lacks changes that others depend on')
    const snapshot = doc.snapshot()
    if (snapshot.length <= recoveryBytesMax) return snapshot
    return new SessionRefusal('payload_too_large', `at most ${recoveryBytesMax} bytes, not ${snapshot.length}`)
  } catch (error) {
    if (error instanceof CoreError) return new SessionRefusal('malformed', error.message, { cause: error })
    throw error
  }
}

function partsOf(payload: Uint8Array): Uint8Array[] {
  const reader = new Reader(payload, 1)
  const parts = Array.from({ length: reader.count(PART_BYTES_MIN) }, () => reader.view(reader.varint()))
  reader.finish()
  return parts
}

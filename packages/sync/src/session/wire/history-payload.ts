/**
 * The recovery payload of a client that cannot create a snapshot because the document has types unknown to it. The
 * client sends its stored snapshots and changes, and the server builds the snapshot:
 *
 *     kind (0x1b)  count  per part: length  bytes
 */
import { type ActorId, CoreError, Doc, encodeBundle, HybridClock, Reader } from '@joinery/core'
import { recoveryBytesMax } from './limits.ts'
import { SessionRefusal } from './refusal.ts'

const KIND_HISTORY = 0x1b
/** Minimum encoded size of a change or snapshot, including its length prefix. */
const PART_BYTES_MIN = 16
const READER = 'history~----------------' as ActorId

export function encodeHistory(parts: readonly Uint8Array[] | undefined): Uint8Array | undefined {
  // Apart from the first byte, the layout is the same as a bundle's.
  return parts && encodeBundle(parts).fill(KIND_HISTORY, 0, 1)
}

export function isHistory(payload: Uint8Array): boolean {
  return payload[0] === KIND_HISTORY
}

/** Replays a history into a snapshot, which the caller must still validate. Returns a refusal on failure. */
export function snapshotOfHistory(payload: Uint8Array): Uint8Array | SessionRefusal {
  try {
    const doc = Doc.load(partsOf(payload), { actor: { id: READER, clock: new HybridClock(() => 0) } })
    if (doc.missing().length > 0) return new SessionRefusal('malformed', 'the history has missing dependencies')
    const snapshot = doc.snapshot()
    if (snapshot.length <= recoveryBytesMax) return snapshot
    return new SessionRefusal('payload_too_large', `history size ${snapshot.length} exceeds ${recoveryBytesMax}`)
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

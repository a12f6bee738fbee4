/** Estimates the memory of a change or snapshot from its encoding. `DESIGN.md` has the measurements. */
import { CoreError } from '@joinery/core'
import { countEntries } from '@joinery/core/internal'
import type { StoredDocument } from '@joinery/sync'
import { NO_SIZE, plus, type Size } from './bounds.ts'

/** The weight of a byte of structure, or of an entry in a map or set. A byte of content weighs 1. */
export const STRUCTURE = 32
const [TAB, LINE_FEED, SPACE] = [9, 10, 32]

export const sizeOf = (bytes: Uint8Array): Size => ({ bytes: bytes.length, weight: weightOf(bytes) })

/** The size of what a load reads: the snapshot and the changes after it. */
export function loadedSize({ head, snapshot, log }: StoredDocument): Size {
  const changes = log.filter(({ version }) => version > head.snapshotVersion).map(({ change }) => sizeOf(change))
  return changes.reduce(plus, snapshot === undefined ? NO_SIZE : sizeOf(snapshot.bytes))
}

export function weightOf(bytes: Uint8Array): number {
  let structure = entriesIn(bytes)
  for (let i = 0; i < bytes.length; i += 1) {
    const byte = bytes[i] as number
    // Type tags, counts and short lengths are control characters, which are rare in content.
    if (byte < SPACE && byte !== LINE_FEED && byte !== TAB) structure += 1
  }
  return bytes.length + STRUCTURE * structure
}

function entriesIn(bytes: Uint8Array): number {
  try {
    return countEntries(bytes)
  } catch (error) {
    // Not every log entry is a change, and a malformed change is reported when it is applied.
    if (error instanceof CoreError) return 0
    throw error
  }
}

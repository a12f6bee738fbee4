/** Estimates the memory of a change or snapshot from its encoding. `DESIGN.md` has the measurements. */
import { CoreError } from '@joinery/core'
import { countEntries } from '@joinery/core/internal'

/** The weight of a byte of structure, or of an entry in a map or set. A byte of content weighs 1. */
export const STRUCTURE = 32
const [TAB, LINE_FEED, SPACE] = [9, 10, 32]

/** An ordinary edit is shorter, and has too few entries to be worth counting. */
const COUNTED_BYTES_MIN = 256

export const totalWeight = (blocks: readonly Uint8Array[]): number =>
  blocks.reduce((sum, block) => sum + weightOf(block), 0)

export const weightOfEntries = (entries: readonly { readonly change: Uint8Array }[]): number =>
  entries.reduce((sum, { change }) => sum + weightOf(change), 0)

export function weightOf(bytes: Uint8Array): number {
  let structure = bytes.length < COUNTED_BYTES_MIN ? 0 : entriesIn(bytes)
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

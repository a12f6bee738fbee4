/** The signature block of an unsigned change: 4-byte checks of its dependencies and of the renamed actors. */
import { type ChangeHeader, limits } from '@joinery/core'
import { claimBytes } from '../../signing.ts'

const WORD_BYTES = 4
const NOTHING = new Uint8Array(0)

export function blockOf(words: number[]): Uint8Array {
  // Pad the block, because a block of exactly `claimBytes` would be mistaken for a signature.
  if (words.length * WORD_BYTES === claimBytes) words.push(0)
  // The block is empty if there are no checks (the usual case) or too many to fit.
  if (words.length === 0 || words.length * WORD_BYTES > limits.noteBytesMax) return NOTHING
  const view = new DataView(new ArrayBuffer(words.length * WORD_BYTES))
  for (const [i, word] of words.entries()) view.setUint32(i * WORD_BYTES, word, true)
  return new Uint8Array(view.buffer)
}

/** Returns the checks in a change's signature block, or undefined if it is absent or holds a real signature. */
export function wordsOf({ signature }: ChangeHeader): Uint8Array | undefined {
  return signature?.length === claimBytes ? undefined : signature
}

export function wordAt(words: Uint8Array, index: number): number | undefined {
  const at = index * WORD_BYTES
  return at + WORD_BYTES > words.length ? undefined : new DataView(words.buffer, words.byteOffset).getUint32(at, true)
}

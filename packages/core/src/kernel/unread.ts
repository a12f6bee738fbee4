/**
 * A loaded document is decoded lazily, since most of its texts and records are never read. This applies only to the
 * document's own stored state; blocks from other replicas are decoded immediately.
 */
import { Reader } from '../codec/reader.ts'
import * as codec from './codec.ts'
import type { Decoder, Encoder } from './container.ts'
import type { Apply } from './contract.ts'

/** Sentinel meaning that a block has already been scanned and all its parts can be decoded lazily. */
export const ALL_PASSED: Map<number, boolean> = new Map()
/** The creation index for lazily decoded containers. It precedes all containers created after loading. */
const MADE_BEFORE = -(2 ** 30)

/** The byte range of a container that has not been decoded yet. */
export interface Unread {
  readonly input: Decoder
  readonly at: number
  readonly end: number
}

/** Decodes a skipped block with its original decoder settings and an empty causal context. Emits no patches. */
export function readUnread<T>({ input: frame, at, end }: Unread, read: (input: Decoder) => T): T {
  const { site } = frame
  const input = new codec.Decoder(new Reader(frame.reader.bytes, at, end), site, frame)
  input.selfContained = ALL_PASSED
  const { made, timeMax } = site
  // The timestamps were accepted when the state was loaded. The current limit applies only to new input.
  site.timeMax = Infinity
  // Backdate the decoded containers, so that rolling back the current change does not drop them.
  site.made = MADE_BEFORE
  let result: T | undefined
  try {
    site.load(() => {
      result = read(input)
    })
  } finally {
    site.timeMax = timeMax
    site.made = made
  }
  return result as T
}

/** Decodes a block that was skipped during loading, and merges it into its container. */
export function openUnread(unread: Unread, read: (input: Decoder) => Apply): void {
  readUnread(unread, (input) => {
    const apply = read(input)
    input.reader.finish()
    apply()
  })
}

/** Copies an undecoded block verbatim. Writes nothing and returns false if the actor table has changed. */
export function copyUnread(out: Encoder, { input, at, end }: Unread): boolean {
  const { actors } = input
  if (actors !== out.alike && (actors.length !== out.table.length || out.table.some((a, i) => a !== actors[i])))
    return false
  out.alike = actors
  out.writer.append(input.reader.bytes.subarray(at, end))
  return true
}

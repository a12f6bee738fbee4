/** The Lamport time and node of a write. The write with the larger stamp wins. */
import { compareUtf8 } from '@joinery/core'

export interface Stamp {
  /** Lamport time of the write. */
  readonly ts: number
  /** The node name, which breaks ties between equal times. */
  readonly node: string
}

/** Negative if `a` loses to `b`. A total order: by time, then by the UTF-8 bytes of the node name. */
export function compareStamps(a: Stamp, b: Stamp): number {
  return a.ts - b.ts || compareUtf8(a.node, b.node)
}

/**
 * The edits that a replica owes after a merge. A purge drops content on every replica, so only a device whose edit it
 * had not seen can write that content again. Merges queue the work here, and `document/repair.ts` does it.
 */
import type { Dot } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Path } from './patch.ts'

/** What a device has written into a value that somebody else has deleted permanently. */
export interface VoidEdit {
  /** Identifies the device's last edit of the value. */
  readonly dot: Dot
  readonly timeMicros: number
  /** Where the value was. */
  readonly path: Path
  /** The part of the value that the purge had not seen. */
  readonly value: JsonValue
}

export class Repairs {
  /** Each writes purged content again if that is still due, or returns the edits that stay without effect. */
  readonly rescues: (() => readonly VoidEdit[])[] = []
  /** Each removes a counter total that two replicas have restored concurrently. */
  readonly corrections: (() => void)[] = []
  /** The number of edits of purged values that have been merged. */
  lateWrites = 0
  /** See `deferRepairs`. */
  isDeferred = false
  /** True while a rescue copies or pastes. The value then keeps the edits that the purge had not seen. */
  isRescuing = false
  /** True while deleted content expires. Lists and texts inside it then keep their ids restorable. */
  isExpiring = false
  /** The size of the list records that this expiry may still empty. It purges the others whole. */
  emptiedBytesLeft = 0
  /** True while a value that another replica restored is being merged. */
  isRestorationArriving = false

  rescuing<R>(run: () => R): R {
    this.isRescuing = true
    try {
      return run()
    } finally {
      this.isRescuing = false
    }
  }
}

export function mergeRestoration(repairs: Repairs, merge: () => void): void {
  const was = repairs.isRestorationArriving
  repairs.isRestorationArriving = true
  try {
    merge()
  } finally {
    repairs.isRestorationArriving = was
  }
}

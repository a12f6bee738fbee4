/** How containers report the deleted content that they still store. */
import { Encoder } from '../kernel/codec.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'

export interface Expiring {
  /** The time of the deletion; 0 if only ids are stored. */
  readonly seconds: number
  /** The approximate size of the content that the purge writes anew. */
  readonly rewrittenBytes?: number

  /**
   * Drops it. The container must have been touched in this change.
   * @param erases whether to prevent undo and repairs from writing a copy.
   */
  purge(erases?: boolean): void
}

export interface Hidden extends Expiring {
  /** Set for late edits of a purged value. They wait for their author to write it again, and do not expire. */
  readonly isAwaited?: boolean
  /** Returns the approximate size of the content in a snapshot. */
  bytes(): number
}

export const tombstones: unique symbol = Symbol.for('joinery.tombstones')
export const hidden: unique symbol = Symbol.for('joinery.hidden')

export interface Hiding {
  /** @param only a node id or a key. */
  [hidden](only?: string): Hidden[]
  /** Lists the keys that are stored only to hide late edits of purged values. */
  [tombstones]?(): Expiring[]
}

export function encodedSize(container: Container | undefined): number {
  if (container === undefined) return 0
  const out = new Encoder(container[$.place].site)
  container[$.writeState](out)
  return out.finish().length
}

/**
 * The JSON form of deltas: readable fields plus the encoded change they were derived from. Nodes check that the fields
 * match the bytes and apply the bytes verbatim, so nodes with the same deltas are byte-identical.
 *
 * Adding an entry with metadata produces two deltas, `snapshots:ID` and `snapshot_metadata:ID`. Both contain the whole
 * change, so either one is sufficient.
 */
import type { JsonValue } from '@joinery/core'
import type { Metadata } from '../model/checks.ts'
import type { Kind } from '../model/kinds.ts'

interface Common {
  /** The name of the change, `shard.actor.counter`: the same for all its deltas. */
  readonly change: string
  /**
   * What changed: `snapshots:ID` or `images:ID` for an entry, `snapshot_metadata:ID` or `image_metadata:ID` for its
   * fields.
   */
  readonly key: string
  /** Microseconds since 1970, according to the author's clock. */
  readonly timestamp: number
  /** The node that made the change. */
  readonly node: string
  /** Vector clock: this change, plus the latest change that its author had seen from each other author. */
  readonly clock: Readonly<Record<string, number>>
  /** The encoded change, in base64. */
  readonly bytes: string
}

/** Additions and removals of an entry. */
export interface OrSetDelta extends Common {
  /** Distinguishes the cases of `Delta`. */
  readonly type: 'orset'
  /** The OR-Set tags that the change added and removed. Each tag stands for one addition of the entry. */
  readonly tags: { readonly added: readonly string[]; readonly removed: readonly string[] }
}

/** A write to one metadata field, as a delta reports it. */
export interface FieldWrite {
  /** The value that was written. */
  readonly value: JsonValue
  /** The time of the write, in microseconds since 1970. */
  readonly timestamp: number
  /** The node that made the write. */
  readonly node: string
  /** Identifies the write. Deltas that replace it list this tag in `removed`. */
  readonly tag: string
}

/** Writes and removals of fields of an entry. */
export interface LwwDelta extends Common {
  /** Distinguishes the cases of `Delta`. */
  readonly type: 'lww'
  /** The new writes, by field name. */
  readonly fields: Readonly<Record<string, FieldWrite>>
  /** For each field, the tags of the writes that this change replaced or removed. */
  readonly removed: Readonly<Record<string, readonly string[]>>
}

/** The full state of a shard, sent to consumers whose pending changes have already been compacted. */
export interface StateDelta {
  /** Identifies this state in the feed. */
  readonly change: string
  /** The shard, as `catalog:XX`. */
  readonly key: string
  /** Distinguishes the cases of `Delta`. */
  readonly type: 'state'
  /** The highest counter of each author that the state includes. */
  readonly clock: Readonly<Record<string, number>>
  /** The metadata of the shard's entries, by kind and id. */
  readonly entries: Readonly<Record<Kind, Readonly<Record<string, Metadata>>>>
  /** The encoded state, in base64. */
  readonly bytes: string
}

/** An item of the delta feed: a change in readable form, with the bytes that another catalog needs to apply it. */
export type Delta = OrSetDelta | LwwDelta | StateDelta

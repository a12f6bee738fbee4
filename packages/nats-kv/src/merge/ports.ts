/** The interfaces between a replica and its environment: NATS in an agent, memory in the simulator. */
import type { Stamp } from './stamp.ts'

export interface Content {
  /** Undefined if the key has been deleted. */
  readonly value: Uint8Array | undefined
  /** Whether the write also erases the earlier revisions of the key. */
  readonly purges?: boolean | undefined
}

/** A revision of a key in the bucket. */
export interface BucketEntry extends Content {
  readonly key: string
  /** Increases with every write to the bucket. */
  readonly revision: number
  /** Undefined for user writes, because only agents add stamps. */
  readonly stamp: Stamp | undefined
  /** The time of the write in milliseconds according to the NATS server, if known. */
  readonly writtenMs?: number | undefined
}

/** A write in the form exchanged between sites. */
export interface Operation extends Content {
  readonly key: string
  readonly stamp: Stamp
  /** The stamp of the overwritten entry. If the receiver's entry has a different stamp, the writes were concurrent. */
  readonly replaces: Stamp | undefined
}

/** The bucket of this site, which users also write to. */
export interface Bucket {
  /**
   * Compare-and-set: writes only if the key's last revision is `expected` (0 for a key without an entry). Returns the
   * new revision, or undefined on a mismatch.
   */
  write(entry: Omit<BucketEntry, 'revision'>, expected: number): Promise<number | undefined>
  /** The last entry of a key; undefined if there is none, not even a deletion. */
  last(key: string): Promise<BucketEntry | undefined>
  /** The oldest entry of a key after the given revision. */
  next(key: string, after: number): Promise<BucketEntry | undefined>
  /** Erases the entries of a key up to and including the given revision. */
  erase(key: string, through: number): Promise<void>
}

/** Publishes writes to the other sites. */
export interface OperationLog {
  /**
   * Resolves once the operation is stored.
   *
   * @param revision the revision of the published entry.
   */
  publish(operation: Operation, revision: number): Promise<void>
}

/** The stored state of a key, without its value. */
export interface Meta {
  readonly stamp: Stamp
  readonly deleted: boolean
  /** The bucket revision of the stamped entry. */
  readonly revision: number
}

/** Stores Lamport timestamps outside the bucket, because entries written by users do not carry one. */
export interface MetaStore {
  /** Stores a key's state after a short delay, superseding any pending state for the same key. */
  set(key: string, meta: Meta | undefined): void
}

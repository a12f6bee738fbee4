/** Options, results and events of `Doc`. */
import type { Actor } from '../causality/actor.ts'
import type { Dot } from '../causality/dot.ts'
import type { Container, TypeTable } from '../kernel/container.ts'
import type { Patch } from '../kernel/patch.ts'
import type { ChangeHeader, ChangeNote, ChangeRecord } from './change.ts'
import type { FieldSpecs, Schema } from './schema.ts'

/** Options for creating or loading a document. */
export interface DocOptions<S extends FieldSpecs> {
  /** The root fields. Generic tools can open a document without a schema. */
  readonly schema?: Schema<S>
  /** The identity and clock with which local changes are made. */
  readonly actor: Actor
  /**
   * The container types that can be decoded. Defaults to the schema's types, or to all types in a `Doc`. A document
   * keeps changes that contain other types, but then cannot create snapshots.
   */
  readonly types?: TypeTable
  /**
   * Whether to accept snapshots despite types that cannot be decoded. Their content stays unread in the history. By
   * default, `apply` and `load` throw `CORE_FORMAT_UNSUPPORTED`.
   */
  readonly keepUnknownTypes?: boolean
  /**
   * Whether `change` and events return copies of the bytes. Enable this to transfer or modify the buffers, or to keep
   * only a few of many changes. By default the bytes are views of the log, which are cheaper but read-only.
   */
  readonly copies?: boolean
  /**
   * Whether to keep history for `at` and `diff`, up to `limits.logBytesMax`. Otherwise the log is replaced by a
   * snapshot once it exceeds both `limits.recentLogBytesMax` and eight times the document size. Replicas that are
   * further behind then receive a snapshot.
   */
  readonly history?: boolean
}

/** Options for creating an empty document. */
export interface NewDocOptions<S extends FieldSpecs> extends DocOptions<S> {
  /**
   * The incarnation id: at least 96 random bits, as a string. A document that is deleted and recreated gets a new one.
   * If empty, the document adopts the incarnation of the first data applied, and cannot be changed until then.
   */
  readonly incarnation: string
}

/** The version of a document that an author had observed. */
export interface Observed {
  /** Returns whether this version includes the operation that `dot` identifies. */
  sees(dot: Dot): boolean
  /** Returns the container's `counterpart` at the observed version. Needed for counters, which have no dots. */
  find?(container: Container): Container | undefined
}

/** Options of `doc.change`, including the metadata to attach to the change. */
export interface ChangeOptions extends ChangeNote {
  /** Creates a change, using one dot, even if `mutate` changes nothing. */
  readonly evenIfEmpty?: boolean
  /** Set to `false` to exclude the change from undo. */
  readonly undo?: boolean
  /** The time of the change in microseconds. Defaults to the current time of the actor's clock. */
  readonly timeMicros?: number
  /**
   * The older version that the author had observed. Removals and overwrites then affect only content in that version.
   * Used by servers that write on behalf of clients.
   */
  readonly observed?: Observed
}

/** Hooks for signing local changes and verifying remote ones. */
export interface ChangeSeal {
  /** Placeholder with the length of a signature. */
  readonly signature: Uint8Array
  /** Writes the signature over the placeholder just before the payload. Throwing rolls the change back. */
  readonly sign: (change: Uint8Array) => void
  /** Whether a remote change may be applied. Called once its dependencies are known. Default: always true. */
  readonly trusts?: (header: ChangeHeader) => boolean
}

/** Options of `doc.apply`. */
export interface ApplyOptions {
  /**
   * The latest allowed time of a write or move, in microseconds since 1970. Set it only on the host that first admits a
   * change; other replicas accept the change as is. By default there is no limit.
   */
  readonly timeMaxMicros?: number
}

/** What `doc.apply` did with the changes that it was given. */
export interface ApplyResult {
  /** The headers of the applied changes, in order. A snapshot adds none. */
  readonly applied: readonly ChangeHeader[]
  /** Buffered changes that were dropped as forks, because they conflict with the history that has now arrived. */
  readonly refused: readonly ChangeHeader[]
  /** The number of changes that were already known. */
  readonly duplicates: number
  /** The number of buffered changes that are waiting for dependencies; see `missing`. */
  readonly waiting: number
  /** Whether the document has changed. */
  readonly changed: boolean
  /**
   * A local change that restores content which was purged while this replica edited it, or corrects a counter that two
   * replicas have restored. Store and send it like the result of `change`. Subscribers and `changesSince` also get it.
   */
  readonly repair?: Uint8Array
}

/** The event that subscribers get, once per change. */
export interface DocEvent {
  /** `local` for a change made on this document object, `remote` for one that was applied to it. */
  readonly origin: 'local' | 'remote'
  /** The header of the change. Undefined if a snapshot was applied. */
  readonly header: ChangeHeader | undefined
  /** The encoded change, ready to store or send. Undefined if a snapshot was applied. */
  readonly bytes: Uint8Array | undefined
  /** The resulting modifications of the document's JSON value. */
  readonly patches: readonly Patch[]
  /** The decoded change, for `applyRecords` or `ShortBundleWriter`; absent for a snapshot. */
  readonly record?: ChangeRecord
}

/** Options, results and events of `Doc`. */
import type { Actor } from '../causality/actor.ts'
import type { Dot } from '../causality/dot.ts'
import type { Container, TypeTable } from '../kernel/container.ts'
import type { Patch } from '../kernel/patch.ts'
import type { ChangeHeader, ChangeNote } from './change.ts'
import type { FieldSpecs, Schema } from './schema.ts'

export interface DocOptions<S extends FieldSpecs> {
  /** Root fields; left out for documents that only tools open. */
  readonly schema?: Schema<S>
  readonly actor: Actor
  /**
   * Makes the types that arrive from elsewhere. By default those that the schema names, and in a `Doc` all. A document that receives other
   * types keeps their changes, but refuses to make snapshots, and to load snapshots with them.
   */
  readonly types?: TypeTable
  /**
   * Whether the bytes that `change` answers and subscribers get are copies. Set it to transfer buffers, to write into them, or to keep few of
   * many changes. By default they are views of the document's log, which cost less and must not be changed.
   */
  readonly copies?: boolean
  /**
   * Whether the past is kept for `at` and `diff`, up to `limits.logBytesMax`. Without it a log that has grown beyond
   * `limits.recentLogBytesMax`, and beyond eight times the document, is replaced by a snapshot, which replicas that are further behind then
   * get.
   */
  readonly history?: boolean
}

export interface NewDocOptions<S extends FieldSpecs> extends DocOptions<S> {
  /**
   * Names the incarnation of the document: 96 random bits or more, as text. A document that is deleted and made anew under the same id gets
   * another one. Empty for a document that takes the incarnation of what is applied first, and cannot be changed before.
   */
  readonly incarnation: string
}

/** What an author had seen of a document. */
export interface Observed {
  sees(dot: Dot): boolean
  /** The container at that version, as `counterpart` finds it. For counters, which have no dots that `sees` could tell apart. */
  find?(container: Container): Container | undefined
}

export interface ChangeOptions extends ChangeNote {
  /** Make a change, taking one dot, even if `mutate` changes nothing. */
  readonly evenIfEmpty?: boolean
  /** `false` for a change that undo passes over. */
  readonly undo?: boolean
  /** Time of the change in microseconds, if not now by the actor's clock. */
  readonly timeMicros?: number
  /**
   * What the author had seen, if that is less than the present document. Removals and overwrites then remove only what the author had seen.
   * For servers that write on behalf of clients.
   */
  readonly observed?: Observed
}

/** How a host signs local changes before they leave the document, and checks those of others. */
export interface ChangeSeal {
  /** Placeholder with the length of a signature. */
  readonly signature: Uint8Array
  /** Overwrites the placeholder, which ends where the payload begins. If it throws, the change is undone. */
  readonly sign: (change: Uint8Array) => void
  /** Whether a change of another actor may be applied, asked once everything it follows is known. Absent: all may. */
  readonly trusts?: (header: ChangeHeader) => boolean
}

export interface ApplyOptions {
  /**
   * The latest time, in microseconds since 1970, that a write or move may have. For the host that admits a change first; later replicas take
   * it as it is. By default all times are accepted.
   */
  readonly timeMaxMicros?: number
}

export interface ApplyResult {
  /** Headers of the changes applied, in order; a snapshot counts as none. */
  readonly applied: readonly ChangeHeader[]
  /** Waiting changes that turned out to contradict the history they waited for: forks, which are dropped. */
  readonly refused: readonly ChangeHeader[]
  /** Changes that were known already. */
  readonly duplicates: number
  /** Number of changes that are waiting for others; see `missing`. */
  readonly waiting: number
  /** Whether the document has changed. */
  readonly changed: boolean
}

/** The event that subscribers get, once per change. */
export interface DocEvent {
  readonly origin: 'local' | 'remote'
  /** Absent for a snapshot. */
  readonly header: ChangeHeader | undefined
  /** Bytes of the change, to be stored or sent; absent for a snapshot. */
  readonly bytes: Uint8Array | undefined
  readonly patches: readonly Patch[]
}

/** What a cluster or catalog defines so that any of its nodes can answer for documents that others store. */
import type { JsonValue } from '@joinery/core'

/** Runs on an owner, for those of the requested documents that it holds. Argument and result travel as JSON. */
export interface Operation<Argument = never, Result = unknown> {
  /** A query may be repeated on another owner. A command is not, once it may have run. */
  readonly kind: 'query' | 'command'
  /** Common documents in which the owner must first have all that the caller has. */
  readonly reads?: readonly string[]
  run(argument: Argument, documents: readonly string[]): Result | Promise<Result>
}

/** An error, as it is sent between nodes. */
export interface Failure {
  readonly code: string | undefined
  readonly message: string
  readonly extra?: Readonly<Record<string, JsonValue>> | undefined
}

/** A host's view of its documents in memory. */
export interface View {
  /** The documents that a rule may place. All nodes store the host's other documents. */
  readonly documents: ReadonlySet<string>
  /** Returns whether the view may lag behind a stored document. */
  readonly isStale: (document: string) => boolean
  /** Returns the host's error for a code that it knows. */
  errorOf(failure: Failure): Error | undefined
  /** Called when the rules have changed, before any operation runs under them. It may add to `documents`. */
  readonly onRules?: () => void
  /** Removes what the host has stored about a document that was handed over. */
  readonly erase?: (document: string) => Promise<void>
}

/** Tells what a result lacks. */
export interface Incomplete {
  /** The number of shards that are missing. */
  readonly shards: number
  /** The nodes that have them but did not respond, or that have lost them. */
  readonly nodes: readonly string[]
  /** Present if all nodes have responded, but shards were lost with their stores. It lasts until `accept-loss`. */
  readonly isLost?: true
}

/** A result that may lack shards. */
export interface MaybeIncomplete {
  /** Present if no owner of some shards has responded, or if shards are lost. */
  readonly incomplete?: Incomplete
}

/** Options of a read that needs many shards. */
export interface GatherOptions {
  /** Whether to return what is available, instead of throwing `PLACEMENT_NO_OWNER`. Default: false. */
  readonly partial?: boolean | undefined
}

export interface Answer<Result> {
  readonly node: string
  readonly documents: readonly string[]
  readonly result: Result
}

export interface Gathered<Result> {
  /** No two answers cover the same document. */
  readonly answers: readonly Answer<Result>[]
  readonly unanswered: readonly string[]
}

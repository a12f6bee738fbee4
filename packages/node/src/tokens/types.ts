/** The interfaces of consistency tokens. See docs/guides/nodes/read-your-writes.md. */
import type { Doc } from '@joinery/core'
import type { EditOptions } from '../types.ts'

/** Limits the wait for a token's writes. */
export interface TokenWaitOptions {
  /** How long to wait before rejecting with `TOKEN_TIMEOUT`: 0 to 30,000 milliseconds. Default: 5,000. */
  readonly timeoutMs?: number | undefined
  /** Cancels the wait, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

/** Makes an operation wait for earlier ones. */
export interface TokenOptions extends TokenWaitOptions {
  /** The token of an earlier operation, or several joined by commas. The new token includes them. */
  readonly after?: string | undefined
}

/** The result of an operation, and its token. */
export interface WithToken<T> {
  /** What the operation returned. */
  readonly value: T
  /** Pass this as `after` to a later operation on any node. */
  readonly token: string
}

/** Reads and writes that keep their order across nodes. Methods also throw `TokenError`, before changing anything. */
export interface NodeTokens {
  /** Like `JoineryNode.edit`, but returns a token. */
  edit(document: string, write: (doc: Doc) => void, options?: TokenOptions & EditOptions): Promise<string>
  /** Like `JoineryNode.delete`, but returns a token. */
  delete(document: string, options?: TokenOptions): Promise<string>
  /** Like `JoineryNode.read`, but also returns a token that covers the state that was read. */
  read<T>(document: string, look: (doc: Doc) => T, options?: TokenOptions): Promise<WithToken<T>>
}

/** Options of `ViewTokens.run`. */
export interface TokenRunOptions<Scope, T> extends TokenOptions {
  /** All that the operation reads or writes, or a function that derives it from the result. Default: all data. */
  readonly scope?: Scope | ((value: T) => Scope | undefined) | undefined
}

/** Opaque. Pass it to `gatherCluster` or `gatherCatalog`, so that the owners of shards wait for the token too. */
export type TokenContext = object

/** Keeps the operations of a cluster or catalog in order across nodes. */
export interface ViewTokens<Scope> {
  /** Resolves once reads on this node reflect everything that the token covers. Throws `TokenError`. */
  wait(token: string, options?: TokenWaitOptions): Promise<void>
  /** Waits for `after`, calls `operation`, and returns its result with a new token. Throws `TokenError`. */
  run<T>(
    operation: (context?: TokenContext) => T | Promise<T>,
    options?: TokenRunOptions<Scope, T>,
  ): Promise<WithToken<T>>
}

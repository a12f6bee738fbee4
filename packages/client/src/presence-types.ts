/** Presence: what the clients in a document show each other, such as cursors. It is not stored. */
import type { JsonValue } from '@joinery/core'

/**
 * `T` if it survives `JSON.stringify`, and otherwise a type that `T` does not fit. Unlike `JsonValue`, it takes
 * interfaces.
 */
export type Sendable<T> = T extends JsonValue | undefined
  ? T
  : T extends NotJson
    ? never
    : T extends object
      ? { readonly [K in keyof T]: Sendable<T[K]> }
      : never

type NotJson =
  | Date
  | RegExp
  | ReadonlyMap<unknown, unknown>
  | ReadonlySet<unknown>
  | ArrayBufferView
  | ((...args: never[]) => unknown)

/** The other clients in the document. */
export interface Presence<P = JsonValue> {
  /**
   * Replaces this client's state, such as cursor, name and colour; undefined says that it left. The latest state is
   * sent, at most every `presenceMsMin`. Throws `CLIENT_ARGUMENT` above `presenceBytesMax`.
   */
  set(state: P | undefined): void
  /** By session. The same object until it changes. Clients that are silent for `presenceMsMax` are removed. */
  readonly others: ReadonlyMap<string, PresencePeer<P>>
  /** Calls back when `others` changed. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
}

export interface PresencePeer<P = JsonValue> {
  readonly session: string
  readonly node: string
  readonly state: P
}

/** Presence whose states have the type `P`. */
export interface TypedPresence<P> extends Presence<P> {
  /** A copy of this client's state; undefined if it has none. */
  readonly state: P | undefined
  /**
   * Replaces some properties of this client's state and keeps the others. `undefined` removes a property. Throws
   * `CLIENT_ARGUMENT` if the state is not an object, and as `set`.
   */
  update(part: { readonly [K in keyof P]?: P[K] | undefined }): void
}

/** The presence of an open document. It takes any JSON, also values of interfaces. */
export interface DocPresence extends Presence {
  set<P>(state: (P & Sendable<P>) | undefined): void
  set(state: JsonValue | undefined): void
  /** A copy of this client's state; undefined if it has none. */
  readonly state: JsonValue | undefined
  /**
   * Replaces some properties of this client's state and keeps the others. `undefined` removes a property. Throws
   * `CLIENT_ARGUMENT` if the state is not an object, and as `set`.
   */
  update<P extends object>(part: P & Sendable<P>): void
  /** Returns the same presence, typed. What other clients send is not checked against the type. */
  as<P>(): TypedPresence<P>
}

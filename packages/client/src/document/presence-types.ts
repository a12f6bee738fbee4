/** Presence is ephemeral state, such as cursors, that the clients in a document share with each other. */
import type { JsonValue } from '@joinery/core'

/** `T` if it survives `JSON.stringify`, otherwise an incompatible type. Unlike `JsonValue`, accepts interfaces. */
export type Sendable<T> = T extends JsonValue | undefined
  ? T
  : T extends NotJson
    ? never
    : T extends object
      ? { readonly [K in keyof T]: Sendable<T[K]> }
      : never

/** Objects that do not survive conversion to JSON, and so cannot be sent to other clients. */
type NotJson =
  | Date
  | RegExp
  | ReadonlyMap<unknown, unknown>
  | ReadonlySet<unknown>
  | ArrayBufferView
  | ((...args: never[]) => unknown)

/** Shares this client's presence state and exposes that of the other clients that have the document open. */
export interface Presence<P = JsonValue> {
  /**
   * Replaces this client's whole state, such as cursor, name and colour; undefined removes it. Only the
   * latest state is sent, at most every `presenceMsMin`. Throws `CLIENT_ARGUMENT` if it exceeds `presenceBytesMax`.
   */
  set(state: P | undefined): void
  /**
   * Like `set`, for the part of the state that belongs to `owner`, which can be any object. Others see all parts merged
   * by property, and the part that was set last wins. Each editor and each `usePresence` owns a part. Every open
   * document has this method. With a presence of your own that lacks it, they use `set`.
   */
  setPart?(owner: object, part: Partial<P> | undefined): void
  /** Peers by session id, as a new map after each change. Peers that are silent for `presenceMsMax` are removed. */
  readonly others: ReadonlyMap<string, PresencePeer<P>>
  /** Calls `listener` when `others` changes. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
}

/** Another client that has the document open and has shared a presence state. */
export interface PresencePeer<P = JsonValue> {
  /** Identifies the peer's connection. This is its key in `presence.others`. */
  readonly session: string
  /** The name of the peer's device. */
  readonly node: string
  /** The state that the peer last set. Its type is not checked at runtime. */
  readonly state: P
}

/** Presence whose states have the type `P`. */
export interface TypedPresence<P> extends Presence<P> {
  /** A copy of this client's state; undefined if it has none. */
  readonly state: P | undefined
  /**
   * Merges properties into this client's state; `undefined` removes a property. Throws `CLIENT_ARGUMENT` if the state
   * is not an object or exceeds `presenceBytesMax`.
   */
  update(part: { readonly [K in keyof P]?: P[K] | undefined }): void
}

/** The presence of an open document. Accepts any JSON value, including interface types. */
export interface DocPresence extends Presence {
  set<P>(state: (P & Sendable<P>) | undefined): void
  set(state: JsonValue | undefined): void
  /** A copy of this client's state; undefined if it has none. */
  readonly state: JsonValue | undefined
  /**
   * Merges properties into this client's state; `undefined` removes a property. Throws `CLIENT_ARGUMENT` if the state
   * is not an object or exceeds `presenceBytesMax`.
   */
  update<P extends object>(part: P & Sendable<P>): void
  /** Returns the same presence, typed. What other clients send is not checked against the type. */
  as<P>(): TypedPresence<P>
}

/** The interfaces through which an optional feature of the host serves an extension channel. */
import type { RefusalCode } from '../wire/refusal.ts'
import type { AccessState } from '../wire/roles.ts'
import type { Channel } from './channel.ts'
import type { Principal } from './ports.ts'

/** A subscription to a document whose client has used an extension channel. */
export interface ExtensionSubscriber {
  /** Identifies the connection, as in presence. */
  readonly session: string
  /** Has the document and the request. It is also the `source` of the client's submissions. */
  readonly subscription: Channel
  /** The client's current identity. Tenant, node and subject never change. */
  readonly principal: Principal
  /** Returns the client's current permissions. */
  access(): AccessState
  /** Returns whether the socket's buffer is full. Messages that can be dropped should then be dropped. */
  isCongested(): boolean
  /** Sends a message at once, outside flow control. Does nothing after the subscription has ended. */
  send(payload: Uint8Array): void
}

/** A feature's part in one subscription. */
export interface ServedExtension {
  /** Handles a message, including the first. `payload` is a view. Throwing `SessionRefusal` ends the connection. */
  receive(payload: Uint8Array): void
  /** Called after the client has been told of new permissions. */
  accessChanged?(): void
  /** Called once when the subscription ends, with the reason if the server ended it or its connection. */
  ended(code: RefusalCode | undefined): void
}

/** Called before a subscription's first message on a channel. It must not send anything yet. */
export type ServeExtension = (subscriber: ExtensionSubscriber) => ServedExtension

/** The features that serve extension channels, by channel number. */
export type Extensions = Readonly<Partial<Record<number, ServeExtension>>>

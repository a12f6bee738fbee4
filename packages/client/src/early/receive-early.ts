import type { Client } from '../client/types.ts'
import { addSource } from '../provisional/sources.ts'
import { RelayedChanges } from './relayed-changes.ts'

/** Options of `receiveEarly`. */
export interface EarlyOptions {
  /** How long an edit that the server failed to store stays visible, for its author to resend it. Default: 30 s. */
  readonly waitMsMax?: number
}

/**
 * Makes a client show other clients' edits before the server has stored them. Such an edit is provisional: it is
 * removed if it never reaches the store. Has no effect with a server that does not relay early.
 *
 * Throws `CLIENT_ARGUMENT` if the client has an open document, or if an option is invalid.
 */
export function receiveEarly(client: Client, options: EarlyOptions = {}): void {
  addSource(client, (document) => new RelayedChanges(document), options)
}

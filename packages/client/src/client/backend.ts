/** The part of a client that stores documents and talks to the server. */
import type { DocumentRequestOptions } from '@joinery/http-client/document-requests'
import type * as Requests from '../connection/requests.ts'
import type { ClientConnection } from '../document/status.ts'
import type { StorageManager } from '../local/storage.ts'
import type { ClientContext } from './context.ts'
import type { ClientStatus, ForgetOptions } from './types.ts'

export type SendRequest<A> = (requests: typeof Requests, options: DocumentRequestOptions) => Promise<A>

export type BackendStorage = Pick<StorageManager, keyof StorageManager>

export interface Backend extends Pick<ClientContext, 'session' | 'sessionAfter' | 'replica'> {
  readonly storage: BackendStorage
  readonly connection: ClientConnection
  /** Why there is no connection. */
  readonly error: ClientStatus['lastError']
  /** The key or token that was used most recently. */
  readonly key: string
  /** Sends an HTTP request. All HTTP requests of the client and its features go through this method. */
  request<A>(send: SendRequest<A>): Promise<A>
  forget(context: ClientContext, id: string, options?: ForgetOptions): Promise<void>
  unsent(): Promise<readonly string[]>
  connectNow(): void
  /** Closes the connections. The storage stays open. */
  close(): void
}

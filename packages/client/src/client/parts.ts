/** What a client offers its features, and the hooks through which they take part in it. */

import type { FieldSpecs } from '@joinery/core'
import { explain } from '@joinery/core/internal'
import { refuse } from '@joinery/http-client/common'
import { unproxied } from '@joinery/http-client/internal'
import type { Listed } from '@joinery/sync'
import type { Listeners } from '../common/listeners.ts'
import type { ConnectionHooks } from '../connection/connection.ts'
import type { Connections } from '../connection/connections.ts'
import type { ClientContext, ContextHooks, ReplicaOptions } from '../document/context.ts'
import type { Documents, DocumentsHooks } from '../document/documents.ts'
import type { ReplicaHooks } from '../document/replica-hooks.ts'
import type { DocReplica } from '../local/storage-provider.ts'
import type { FileCipher } from './file-cipher.ts'
import type { Client, ClientStatus, ForgetOptions } from './types.ts'

/** Each layer of the client declares the hooks that it calls. Hooks are called without `this`. */
export interface ClientFeature extends ConnectionHooks, ContextHooks, DocumentsHooks, ReplicaHooks {
  /** Called once the client has been created, for the features that it is created with. */
  start?(parts: ClientParts): void
  delete?(parts: ClientParts, id: string): Promise<void>
  forget?(parts: ClientParts, id: string, options?: ForgetOptions): Promise<void>
  unsent?(parts: ClientParts): Promise<readonly string[]>
  /** Creates a replica in place of the one that `open` would return. */
  wrapReplica?<S extends FieldSpecs>(options: ReplicaOptions<S>, open: ClientContext['replica']): DocReplica<S>
  /** Returns undefined for a plain document. */
  fileCipher?(id: string): FileCipher | undefined
  /** `client.forget` waits for the result. */
  onForget?(id: string, forgotten: Promise<void>): Promise<void>
  /** Called when the connection or the user may have changed. */
  onConnection?(): void
  /** Called when a storage has become available, or has replaced a lost one. */
  onStorage?(): void
  /** Returns counts to add to the client's. */
  status?(): Counts
  /** Called before the client disconnects. Returns undefined if the feature has nothing that closing would lose. */
  sendUnstored?(): Promise<void> | undefined
  /** The storage stays open until the result has resolved. */
  close?(): Promise<void>
}

export type Counts = Partial<Pick<ClientStatus, 'pending' | 'refused' | 'uploads' | 'counted'>>

export interface ClientParts {
  readonly context: ClientContext
  readonly connections: Connections
  readonly documents: Documents
  readonly features: ReadonlySet<ClientFeature>
  /** Emitted when the server lists the documents that the client may open. */
  readonly listed: Listeners<[Listed]>
  /** Set once the client has started to close. */
  readonly closed: Promise<void> | undefined
  /** Adds a feature. Returns a function that removes it. */
  readonly attach: (feature: ClientFeature) => () => void
  /** Emitted by `touch`. */
  readonly changed: Listeners<[]>
  /** Says that the status may have changed. */
  readonly touch: () => void
  readonly isDurable: () => boolean
}

export const clients: WeakMap<object, ClientParts> = new WeakMap()

/** Returns a client's internals. Throws `CLIENT_ARGUMENT` if it is not from `createClient`. */
export function partsOf(client: Client): ClientParts {
  return clients.get(unproxied(client)) ?? refuse('CLIENT_ARGUMENT', explain('expected a client from createClient()'))
}

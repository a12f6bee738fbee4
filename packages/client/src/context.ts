/** What the documents of a client share, and what each of them is made with. */

import type { ActorId, FieldSpecs, Schema, Seed, TypeTable } from '@joinery/core'
import type { Host } from '@joinery/http-client/common'
import type { DocumentRequestOptions, HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
import type { Peers, SyncSession } from '@joinery/sync'
import type { EventFrame } from '@joinery/sync/internal'
import type { ClientOptions } from './client-types.ts'
import type { Turn } from './connection/device-user.ts'
import type { ServerClock } from './connection/server-clock.ts'
import type { LiveDocEvent } from './document-types.ts'
import type { LiveLimits } from './limits.ts'
import type { LocalChange } from './local/pending-changes.ts'
import type { PageWriteAhead } from './local/write-behind.ts'
import type { DocReplica, OpenStorage, Shelf, Tabs } from './storage-provider.ts'

/** Sees what becomes of changes at the server. */
export interface EditObserver {
  /** The server has stored changes that were made here. */
  stored(document: string, changes: readonly Uint8Array[]): void
  /** What the server sent is part of the document now. */
  received(document: string, payload: Uint8Array): void
}

/** What documents and features use of a connection. */
export type Session = Pick<
  SyncSession,
  'online' | 'welcome' | 'storeId' | 'shortens' | 'add' | 'unfollow' | 'retry' | 'send'
>

export interface ClientContext {
  edits?: EditObserver
  readonly tenant: string
  readonly turn: Turn
  /** Names what the storage has of this tenant for the person who uses the device now. */
  readonly scope: string
  /** Who uses the device, as the server said last; undefined until it has named anybody. */
  readonly person: string | undefined
  readonly storageName: string | undefined
  readonly nodeId: string
  /** Over the first connection. */
  readonly session: Session
  /** The next connection, for a document that a full one has no room for; undefined after the last. */
  readonly sessionAfter: (full: Session) => Session | undefined
  readonly replica: <S extends FieldSpecs>(options: ReplicaOptions<S>) => DocReplica<S>
  readonly host: Host
  readonly limits: LiveLimits
  readonly clock: Pick<ServerClock, 'isKnown' | 'firstOffsetMs' | 'nowMs' | 'observe'>
  readonly readHistory: (id: string, query: HistoryQuery) => Promise<HistoryPage>
  /** Resolves when a document has taken a migration: this one, or another of its name. */
  readonly migrate: (id: string, change: Uint8Array) => Promise<void>
  /** Sends a request beside the sessions. */
  readonly request: <A>(send: (options: DocumentRequestOptions) => Promise<A>) => Promise<A>
  readonly randomBytes: ClientOptions['randomBytes']
  readonly undoGrouping?: ClientOptions['undoGrouping']
  /** An actor that no other replica has. */
  readonly drawActorId: () => ActorId
  /** Undefined where there is none. */
  readonly storage: () => Promise<OpenStorage | undefined>
  readonly tabs: Tabs | undefined
  readonly writeAhead: PageWriteAhead | undefined
  readonly shelf: () => Promise<Shelf | undefined>
  /** The storage failed; undefined when it works again. */
  readonly onStorageError: (error: unknown) => void
}

/** A context whose `turn`, `scope` and `person` stay with the present person when somebody else signs in. */
export function ofPresentPerson(context: ClientContext): ClientContext {
  return Object.create(context, { turn: { value: context.turn } })
}

export interface ReplicaOptions<S extends FieldSpecs> {
  readonly id: string
  readonly schema: Schema<S>
  readonly types: TypeTable | undefined
  readonly seed: Seed | undefined
  /** Ends the incarnation of a document that is created here, and names the migrations that it begins with. */
  readonly incarnationSuffix?: string
  /** Type of the document as the server knows it. */
  readonly type: string
  readonly context: ClientContext
  /** Resolves when the handle before this one has written everything: only then the storage is read. */
  readonly after: Promise<void> | undefined
  /** @param gone changes made here that the new state is without. */
  readonly onChange: (event: LiveDocEvent, gone?: readonly LocalChange[]) => void
  readonly onStatus: () => void
  readonly onPeers: (peers: Peers['peers']) => void
  readonly onEvent?: (frame: EventFrame) => void
}

/** State shared by all documents of a client, and the options for creating a replica. */

import type { ActorId, FieldSpecs, Schema, SchemaDoc, Seed, TypeTable } from '@joinery/core'
import type { Host } from '@joinery/http-client/common'
import type { DocumentRequestOptions, HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
import type { Peers, SyncSession } from '@joinery/sync'
import type { EventFrame } from '@joinery/sync/internal'
import type { Turn } from '../connection/device-user.ts'
import type { ServerClock } from '../connection/server-clock.ts'
import type { ReplicaExtension } from '../document/extension.ts'
import type { LiveDocEvent } from '../document/types.ts'
import type { DeviceLists } from '../lists/device-lists.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import type { PageWriteAhead } from '../local/write-behind.ts'
import type { LiveLimits } from './limits.ts'
import type { DocReplica, OpenStorage, Shelf, Tabs } from './storage-provider.ts'
import type { ClientOptions } from './types.ts'

/** Observes changes exchanged with the server. */
export interface EditObserver {
  /** Called when the server has stored local changes. */
  stored(document: string, changes: readonly { readonly bytes: Uint8Array }[]): void
  /** Called after an update from the server has been applied. */
  received(document: string, payload: Uint8Array): void
}

/** The part of a sync session that documents and features use. */
export type Session = Pick<SyncSession, 'online' | 'welcome' | 'storeId' | 'add' | 'unfollow' | 'retry' | 'send'> &
  Partial<Pick<SyncSession, 'isParked'>>

export interface ClientContext {
  readonly observers: Set<EditObserver>
  readonly tenant: string
  readonly turn: Turn
  /** The storage scope for this tenant and the current user. */
  readonly scope: string
  /** The user last reported by the server, or undefined before the first report. */
  readonly person: string | undefined
  readonly storageName: string | undefined
  readonly nodeId: string
  /** The session of the first connection. */
  readonly session: Session
  /** Returns the next session to try when `full` cannot take more documents, or undefined at the connection limit. */
  readonly sessionAfter: (full: Session) => Session | undefined
  readonly replica: <S extends FieldSpecs>(options: ReplicaOptions<S>) => DocReplica<S>
  /** Set by `provisional/`. `parts` is the replica's `Refused`, which cannot be imported here without a cycle. */
  readonly extend?: <S extends FieldSpecs>(options: ReplicaOptions<S>, parts: unknown) => ReplicaExtension
  /** Set by `connectPages`. Returns whether a document's presence continues without a subscription. */
  readonly keepsPresence?: (
    document: { readonly facade: object; readonly isReady: boolean; readonly turn: Turn },
    connection: 'connecting' | 'online' | 'offline',
  ) => boolean
  readonly lists?: DeviceLists
  readonly host: Host
  readonly limits: LiveLimits
  readonly clock: Pick<ServerClock, 'isKnown' | 'firstOffsetMs' | 'nowMs' | 'observe'>
  readonly readHistory: (id: string, query: HistoryQuery) => Promise<HistoryPage>
  /** Set by `openEncryption`. Decrypts an earlier snapshot of a document, or returns undefined for a plain one. */
  readonly decrypt?: (id: string, snapshot: Uint8Array) => Promise<Uint8Array | undefined>
  /** Submits a migration. Resolves once it, or another one with the same name, has been applied. */
  readonly migrate: (id: string, change: Uint8Array) => Promise<void>
  /** Sends an HTTP request. */
  readonly request: <A>(send: (options: DocumentRequestOptions) => Promise<A>) => Promise<A>
  readonly randomBytes: ClientOptions['randomBytes']
  readonly undoGrouping?: ClientOptions['undoGrouping']
  /** Generates a new, globally unique actor id. */
  readonly drawActorId: () => ActorId
  /** Resolves to the open storage, or to undefined if the client has none. */
  readonly storage: () => Promise<OpenStorage | undefined>
  readonly tabs: Tabs | undefined
  readonly writeAhead: PageWriteAhead | undefined
  readonly shelf: () => Promise<Shelf | undefined>
  /** Reports a storage failure. Called with undefined when the storage recovers. */
  readonly onStorageError: (error: unknown) => void
}

/** Returns a context whose `turn`, `scope` and `person` stay fixed when another user signs in. */
export function ofPresentPerson(context: ClientContext): ClientContext {
  return Object.create(context, { turn: { value: context.turn } })
}

export interface ReplicaOptions<S extends FieldSpecs> {
  readonly id: string
  readonly schema: Schema<S>
  readonly types: TypeTable | undefined
  readonly seed: Seed | undefined
  /** Appended to the incarnation id of a locally created document, to mark the migrations that it can skip. */
  readonly incarnationSuffix?: string
  /** Set for a replica without a handle, of which other pages must not learn. */
  readonly isBackground?: true
  /** Whether a background replica counts as an opening, which keeps its copy from expiring. */
  readonly isPinned?: boolean
  /** Set if `schema` is only a stand-in. The replica then sends what is stored, and sets no edits aside. */
  readonly schemaless?: {
    /** Throws a `CoreError` to keep a copy that has never been synced from merging with the server's. */
    beforeMerge(there: Pick<SchemaDoc, 'incarnation' | 'known'>, pending: readonly LocalChange[]): void
  }
  /** The document's type name on the server. */
  readonly type: string
  readonly context: ClientContext
  /** Resolves when the previous handle has finished writing. The storage is not read before that. */
  readonly after: Promise<void> | undefined
  /** @param gone local changes that the new state no longer contains. */
  readonly onChange: (event: LiveDocEvent, gone?: readonly LocalChange[]) => void
  readonly onStatus: () => void
  readonly onPeers: (peers: Peers['peers']) => void
  readonly onEvent?: (frame: EventFrame) => void
}

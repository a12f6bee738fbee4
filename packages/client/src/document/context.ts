/** State shared by all documents of a client, and the options for creating a replica. */

import type { ActorId, FieldSpecs } from '@joinery/core'
import type { Converter, Joining, Unsent } from '@joinery/core/internal'
import type { Host } from '@joinery/http-client/common'
import type { HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
import type { Peers } from '@joinery/sync'
import type { EventFrame } from '@joinery/sync/internal'
import { hookOf } from '../common/features.ts'
import type { LiveLimits } from '../common/limits.ts'
import type { ResolvedOptions } from '../connection/client-options.ts'
import type { ConnectionHooks } from '../connection/connection.ts'
import type { Identity, Session } from '../connection/connections.ts'
import type { Turn } from '../connection/device-user.ts'
import type { ServerClock } from '../connection/server-clock.ts'
import type { CopyOptions, LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import type { StashedEdit } from '../local/records.ts'
import type { DocReplica, OpenStorage, Shelf, Tabs, WriteAhead } from '../local/storage-provider.ts'

/** Translates between a document and what the server or the device stores of it. */
export interface ContentCipher {
  history(read: (query: HistoryQuery) => Promise<HistoryPage>, query: HistoryQuery): Promise<HistoryPage>
  /** @param isCopy whether it is to be merged, so that the edits of removed members must not count. */
  snapshot(stored: Uint8Array, isCopy?: true): Promise<Uint8Array>
  /** @param isHeld whether the migration was computed without the unsent edits, which the server refuses. */
  migration(plain: Uint8Array, isHeld?: true): Promise<Uint8Array>
  unsent(): Promise<Unsent>
  seal(edit: StashedEdit): StashedEdit
  shelf(plain: Shelf): Shelf
  /** Returns the open document in the form that the server stores. */
  stored(): StoredForm
}

export interface StoredForm {
  /** Whether the content is hidden from the server. */
  readonly isOpaque: boolean
  readonly replica: Pick<DocReplica<FieldSpecs>, 'isLive' | 'incarnation' | 'doc' | 'state' | 'unsent'>
  /** Resolves when the document shows what `replica` has now. */
  read(): Promise<void>
}

/**
 * Returns the edits to add to a stored document, which another tab may have begun with another seed.
 * @param unconverted receives the edits that a migration between the seeds has left out.
 */
export type JoinSeeds = <S extends FieldSpecs>(
  copy: LocalCopy<S>,
  merge: Pick<Joining<S>, 'stored' | 'removed'> & { readonly edits: readonly LocalChange[] },
  unconverted: StashedEdit[],
) => readonly LocalChange[]

/** What features tell each other. */
export interface ContextHooks extends Pick<ConnectionHooks, 'offline'> {
  readonly joinSeeds?: JoinSeeds
  /** Returns undefined for a plain document. */
  contentCipher?(id: string): ContentCipher | undefined
  /** Set if documents take changes of other devices that the server has not stored. */
  readonly takesProvisional?: true
}

export interface ClientContext extends Pick<ResolvedOptions, 'url' | 'fetch' | 'tenant' | 'user' | 'randomBytes'> {
  /** The device's id. It is final once `named` has resolved, and so whenever the storage is open. */
  readonly nodeId: string
  readonly named: Promise<unknown> | undefined
  readonly features: Iterable<ContextHooks>
  readonly turn: Turn
  /** The storage scope for this tenant and the current user. */
  readonly scope: string
  /** The user last reported by the server, or undefined before the first report. */
  readonly person: string | undefined
  /** Whether the client was given a storage, even if that is unavailable. */
  readonly hasStorage: boolean
  readonly storageName: string | undefined
  /** The session of the first connection. */
  readonly session: Session
  /** Returns the next session to try when `full` cannot take more documents, or undefined at the connection limit. */
  readonly sessionAfter: (full: Session) => Session | undefined
  readonly replica: <S extends FieldSpecs>(options: ReplicaOptions<S>) => DocReplica<S>
  readonly host: Host
  readonly limits: LiveLimits
  readonly clock: Pick<ServerClock, 'isKnown' | 'firstOffsetMs' | 'nowMs' | 'observe'>
  readonly identity: Identity
  /** Generates a new, globally unique actor id. */
  readonly drawActorId: () => ActorId
  /** Resolves to the open storage, or to undefined if the client has none. */
  readonly storage: () => Promise<OpenStorage | undefined>
  readonly tabs: Tabs | undefined
  readonly writeAhead: WriteAhead | undefined
  readonly shelf: Shelf | undefined
  readonly isStorageFull: () => boolean
  /** Reports a storage failure. Called with undefined when the storage recovers. */
  readonly onStorageError: (error: unknown) => void
}

export function contentCipherOf({ features }: ClientContext, id: string): ContentCipher | undefined {
  return hookOf(features, 'contentCipher')?.(id)
}

/** Returns a context whose `turn`, `scope` and `person` stay fixed when another user signs in. */
export function ofPresentPerson(context: ClientContext): ClientContext {
  return Object.create(context, { turn: { value: context.turn } })
}

export interface ReplicaOptions<S extends FieldSpecs> extends CopyOptions<S> {
  /** Set for a replica without a handle, of which other pages must not learn. */
  readonly isBackground?: true
  /** Whether a background replica counts as an opening, which keeps its copy from expiring. */
  readonly isPinned?: boolean
  /** Set if edits depend on each other in ways that the document does not show, as encrypted ones do. */
  readonly isOpaque?: true
  /** Keeps the copy from being set aside while it returns true, because its content could not be shown then. */
  readonly isUnread?: () => boolean
  /**
   * If stored edits are unsent, the subscription waits for this promise. An update could otherwise remove content that
   * they need before the caller has read it.
   */
  readonly firstRead?: Promise<void>
  /** Called when edits are refused as outdated. Resolves to whether they should be sent again. */
  readonly convert?: (...obstacle: Parameters<Converter>) => ReturnType<Converter> | undefined
  /** Keeps edits on the device while it returns false. */
  readonly maySend?: () => boolean
  /** While it returns true, pending edits are not even sent as part of a copy that the server has lost. */
  readonly withholds?: () => boolean
  /** The document's type name on the server. */
  readonly type: string
  readonly context: ClientContext
  /** Resolves when the previous handle has finished writing. The storage is not read before that. */
  readonly after: Promise<void> | undefined
  readonly onPeers: (peers: Peers['peers']) => void
  readonly onEvent?: (frame: EventFrame) => void
}

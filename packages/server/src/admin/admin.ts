/** The operations of an administrator, whichever way the store is reached. */
import type { Scope } from '@joinery/storage/archive'
import type { DamagedRecord } from '@joinery/sync'
import type { Folded } from '../base-service.ts'
import type { DocumentDeletion } from '../features/files/deletions.ts'
import type { ExpectedFile, ListedFile } from '../features/files/expected-files.ts'
import type { FilesOwner } from '../features/files/ownership.ts'
import type { ExportedState, Keeping } from '../features/history/exported-versions.ts'
import type { LimitAdmin } from '../features/quotas/types.ts'
import type { Verified, VerifyOptions } from '../recovery/verify.ts'
import type { KeyAdmin } from './key-admin.ts'

/** Administers a running server through its control socket. */
export interface ControlClient {
  /** Creates, lists and revokes the server's API keys. */
  readonly keys: KeyAdmin
  /** Reads and changes the quotas of tenants. */
  readonly limits: LimitAdmin
  /** Runs `countWebhooks` on the server's store. Returns undefined if a webhook is damaged. */
  countWebhooks(): Promise<ReadonlyMap<string, number> | undefined>
  /** Returns all webhooks and their secrets as JSON, for a backup. */
  webhooks(): Promise<string>
  /** Runs `missingWrites` on the server's store. */
  missingWrites(): Promise<number | undefined>
  /** Returns the entries of a person's identity, which encrypted documents use. */
  identity(tenant: string, who: string): Promise<readonly string[]>
  /** Returns the location of the server's file storage, as recorded in its store. */
  filesPlace(): Promise<string | undefined>
  /** Runs `filesOwner` on the server's store. */
  filesOwner(): Promise<FilesOwner>
  /** Runs `listedFiles` on the server's store. */
  listedFiles(scope: Scope): Promise<readonly ListedFile[]>
  /** Runs `expectedFiles` on the server's store. */
  expectedFiles(scope: Scope): Promise<readonly ExpectedFile[]>
  /** Runs `documentDeletions` on the server's store. */
  documentDeletions(scope: Scope): Promise<readonly DocumentDeletion[]>
  /**
   * Streams an archive from the running server. If the server stops or fails, the stream ends early, which the archive
   * decoder reports as truncation.
   */
  read(options: ReadOptions): AsyncGenerator<Uint8Array, void, undefined>
  /** Compacts document histories. Stops early if `signal` is aborted or the calling process exits. */
  compact(options: Listening & { readonly scope: Scope; readonly keepVersions: number }): Promise<Folded>
  /** Runs `verifyStore` on the server's store. */
  verify(options: Omit<VerifyOptions, 'repair'> & { readonly repairs: boolean }): Promise<Verified>
}

/** Progress reporting and cancellation for a long-running command. */
export interface Listening<Progress = Folded> {
  /** Called with each progress report from the server. */
  readonly onProgress?: (progress: Progress) => void
  /** Cancels the work when aborted. */
  readonly signal?: AbortSignal | undefined
}

/** Selects what to read from a running server into an archive. */
export interface ReadOptions {
  /** Whether to read only documents and their tenants' identities, or also the store's other records. */
  readonly content: 'documents' | 'everything'
  /** The whole store, one tenant, or one document. */
  readonly scope: Scope
  /** Whether to include each document's value as JSON as well. */
  readonly values: boolean
  /** If set, damaged records are skipped and reported here at the end. Otherwise damage truncates the archive. */
  readonly onDamaged?: (record: DamagedRecord) => void
}

/** Receives the items of a listing one at a time, in which case the returned list is empty. */
export type OnItem<Item> = (item: Item) => Promise<void>

/** All operations. `ControlClient` is the published part. */
export interface Admin extends ControlClient {
  listedFiles(scope: Scope, onItem?: OnItem<ListedFile>): Promise<readonly ListedFile[]>
  expectedFiles(scope: Scope, onItem?: OnItem<ExpectedFile>): Promise<readonly ExpectedFile[]>
  documentDeletions(scope: Scope, onItem?: OnItem<DocumentDeletion>): Promise<readonly DocumentDeletion[]>
  /** Returns the total for a progress display. The control socket has no such request. */
  countDocuments?(scope: Scope): Promise<number>
  /** Keeps the version from which an editable export was made. */
  keepExported(state: ExportedState): Promise<Keeping>
}

/** The operations that change what a server caches, so that a server which owns the store must run them. */
export type Changes = Pick<Admin, 'keys' | 'limits' | 'compact' | 'keepExported'>

export type Inspection = Omit<Admin, keyof Changes>

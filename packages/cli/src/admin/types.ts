import type { Admin, Resources, StoreDamage, Target } from '@joinery/server/internal'
import type { CheckOptions } from '@joinery/storage/archive'
import type { StoreUrl } from '@joinery/storage/url'
import type { FileStore, Store } from '@joinery/sync'
import type { Output } from '../process/output.ts'

export interface FilesFlag {
  /** The URL of the file storage, or false to skip files. */
  readonly files?: string | false
}

export interface OpenOptions {
  /** What the command does. A running node allows `read` and `keys`, and a Durable Object all but `repair`. */
  readonly access: 'read' | 'keys' | 'change' | 'repair'
  /** Opens a store, and decides what happens if there is none. By default that is an error. */
  readonly open?: (url: StoreUrl, stderr: Output) => Promise<Store>
  /** Opens a copy of the readable data if the files of an embedded store are damaged. */
  readonly salvages?: boolean
  /** Omits the warning that the store lacks acknowledged writes. */
  readonly isQuiet?: boolean
  readonly signal?: AbortSignal
}

/** Tell the user who is affected by a change. Each is a line of text. */
interface Notices {
  readonly unserved?: string
  readonly keyCreated?: string
  readonly keyRevoked?: string
  readonly noDocuments?: string
}

/** A store, a running server or a Durable Object. */
export interface OpenedAdmin extends Admin {
  readonly notices: Notices
  /** Present if a salvaged copy was opened. */
  readonly storeDamage?: StoreDamage | undefined
  /**
   * Opens the file storage, at `place` if that is given. The caller closes it.
   * @param onMissing is called instead of throwing if the store's files are not there.
   */
  openFiles(place: string | undefined, onMissing?: (error: Error) => void): Promise<FileStore>
  /** Adds advice to an error. */
  explain?(error: unknown): unknown
  close(): Promise<void>
}

/** The destination of a restore. It inspects the backup before it is opened. */
export interface RestoreTarget extends Pick<CheckOptions, 'onItem' | 'onPiece'> {
  /** The only tenant to restore. */
  readonly tenant: string | undefined
  open(owned: Resources, signal: AbortSignal): Promise<Target>
  /** Returns the next steps if the restored store is that of a node. */
  nodeAdvice?(store: Store): Promise<string | undefined>
}

export interface TargetFlags extends FilesFlag {
  readonly tenant?: string
  readonly allowOversized?: boolean
}

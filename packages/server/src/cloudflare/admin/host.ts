import type { FileStore, Store } from '@joinery/sync'
import type { Logger } from 'pino'
import type { Backend } from '../../backend.ts'
import type { SyncObjectOptions } from '../options.ts'
import type { Deletion } from './deletion.ts'

/** The Durable Object that is administered. */
export interface AdminHost {
  readonly tenant: string
  readonly logger: Logger
  readonly files: FileStore | undefined
  readonly options: SyncObjectOptions
  /** Whether the object has a store. */
  readonly exists: boolean
  readonly deletion: Deletion
  /** Stops the server and its alarm, and deletes a part of the tenant. Returns whether nothing is left. */
  deleteStep(): Promise<boolean>
  /** Starts the server if necessary. Rejects with `STORE_UNFINISHED` during a restore. */
  running(): Promise<Backend & { store: Store }>
  /** Disconnects clients, stops the server, and holds other requests while `task` runs. */
  stopped<T>(task: (store: Store) => Promise<T>): Promise<T>
}

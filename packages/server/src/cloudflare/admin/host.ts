import type { FileStore, Store } from '@joinery/sync'
import type { Logger } from 'pino'
import type { Backend } from '../../backend.ts'

/** The Durable Object that is administered. */
export interface AdminHost {
  readonly tenant: string
  readonly logger: Logger
  readonly files: FileStore | undefined
  /** Starts the server if necessary. Rejects with `STORE_UNFINISHED` during a restore. */
  running(): Promise<Backend & { store: Store }>
  /** Disconnects clients, stops the server, and holds other requests while `task` runs. */
  stopped<T>(task: (store: Store) => Promise<T>): Promise<T>
}

/** Dependencies shared by all parts of the document service. */
import type { Store } from '@joinery/sync'
import type { KeyedMutex } from '@joinery/sync/keyed-mutex'
import type { AuditLog } from '../audit/audit.ts'
import type { ServiceObserver } from '../metrics/observer.ts'
import type { Permissions } from '../permissions/permissions.ts'
import type { Hooks } from './hooks.ts'
import type { ServiceLimits } from './limits.ts'
import type { Peers } from './peers.ts'

export interface ServiceContext {
  /** The store that holds the documents. */
  readonly store: Store
  /** Locks for documents and idempotency keys. */
  readonly mutex: KeyedMutex
  /** The limits in effect: the defaults, with any overrides applied. */
  readonly limits: ServiceLimits
  /** The wall clock in milliseconds. */
  readonly nowMs: () => number
  /** Receives measurements for the metrics. */
  readonly observer: ServiceObserver | undefined
  /** Evaluates the built-in access rules. */
  readonly permissions: Permissions
  /** The other servers that share the store, if this server is connected to them. */
  readonly peers?: Peers | undefined
  /** Calls the hooks that features have attached. */
  readonly hooks: Hooks
  /** The audit log, if the server keeps one. */
  readonly audit: AuditLog | undefined
  /** Receives warnings for the operator that are not reported in any response. */
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
}

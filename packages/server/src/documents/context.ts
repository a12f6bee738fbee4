/** What all parts of a document service are given. */
import type { Store } from '@joinery/sync'
import type { KeyedMutex } from '@joinery/sync/keyed-mutex'
import type { AuditLog } from '../audit/audit.ts'
import type { ServiceObserver } from '../metrics/observer.ts'
import type { Permissions } from '../permissions/permissions.ts'
import type { Quotas } from '../quotas/open-quotas.ts'
import type { EditTracer } from '../tracing/edit-tracer.ts'
import type { Webhooks } from '../webhooks/open-webhooks.ts'
import type { KeptVersions } from './kept-versions.ts'
import type { ServiceLimits } from './limits.ts'
import type { Peers } from './peers.ts'

export interface ServiceContext {
  readonly store: Store
  /** Locks of documents, and of requests that may be repeated. */
  readonly mutex: KeyedMutex
  readonly limits: ServiceLimits
  /** The wall clock in milliseconds. */
  readonly nowMs: () => number
  readonly observer: ServiceObserver | undefined
  /** The built-in rules about who may do what. */
  readonly permissions: Permissions
  /** The other servers on the store, if this one is connected with them. */
  readonly peers?: Peers | undefined
  /** Absent where no version outlives the log. */
  readonly keptVersions?: KeptVersions | undefined
  /** Limits of the tenants; absent where there are none. */
  readonly quotas: Quotas | undefined
  readonly webhooks: Pick<Webhooks, 'stored'> | undefined
  readonly tracer: EditTracer | undefined
  readonly audit: AuditLog | undefined
  /** Receives what the operator should know, and no request reports. */
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
}

/** The dependencies and settings of the document service. */
import type { Actor, ActorId } from '@joinery/core'
import type { MemoryPressure, Scheduler, SessionLimits, Store } from '@joinery/sync'
import type { AccessLease } from '../access/lease.ts'
import type { SignOuts } from '../access/sign-outs.ts'
import type { AuditLog } from '../audit/audit.ts'
import type { ServiceLimits } from '../documents/limits.ts'
import type { StoreId } from '../documents/store-id.ts'
import type { ServiceObserver } from '../metrics/observer.ts'
import type { PeerNetwork } from '../peers/network.ts'
import type { RuleBook } from '../permissions/rule-book.ts'
import type { PreviewingPolicy } from '../policy/policy.ts'

export interface BaseServiceOptions {
  /** The open store that holds the documents. */
  readonly store: Store
  /** Tells the server when to evict documents from memory. */
  readonly memoryPressure?: MemoryPressure | undefined
  /** Author of the changes that HTTP requests make; see `serverActor`. */
  readonly actor: Actor
  /** Actors of all servers on the store; see `serverActors`. No client can write as one of them. */
  readonly servers?: readonly ActorId[]
  /** Returns a new random string with at least 96 bits of entropy. */
  readonly newIncarnation: () => string
  /** The wall clock in milliseconds. */
  readonly nowMs: () => number
  /** Overrides individual limits of the document service. */
  readonly limits?: Partial<ServiceLimits>
  /** Timers for presence and updates. Defaults to Node.js timers. */
  readonly scheduler?: Scheduler
  /** Overrides individual limits of sync connections. */
  readonly sessionLimits?: Partial<SessionLimits>
  /** Decides what a caller may do. By default, everything within its tenant. */
  readonly policy?: PreviewingPolicy
  /** The tenants' access rules. Defaults to none. */
  readonly rules?: RuleBook
  /** @internal Renews the id that `store` shows. */
  readonly storeId?: StoreId | undefined
  /** @internal The time up to which the access log has made up for a restore. */
  readonly replayedAtMs?: number | undefined
  /** Revoked tokens. */
  readonly signOuts?: SignOuts
  /** @internal Set when other servers share the store and can change keys, rules and sign-outs. */
  readonly lease?: AccessLease | undefined
  /** Connections to the other servers on the store. Without them, each server works alone. */
  readonly network?: PeerNetwork | undefined
  /** Records changes to grants and rules. */
  readonly audit?: AuditLog
  /** Receives metrics. */
  readonly observer?: ServiceObserver
  /** Receives failures that do not affect a request, such as a failed compaction. */
  readonly onWarning?: (message: string, cause: unknown) => void
}

/**
 * A server caches keys, rules and sign-outs, which other servers on the same store may change. It therefore accepts and
 * delivers document changes only for a limited time (the lease) after reading these settings. Otherwise it would use
 * stale permissions while syncing through its peers during or just after a database outage.
 *
 * A backup may be restored into the empty store of a running server. The restore writes the settings last, so before
 * the server serves its first document, it checks that no restore is in progress.
 */
import { DamagedStoreError, type Page, type Store, StoreError } from '@joinery/sync'
import { overriding } from '../documents/watched-store.ts'

/** The lease duration. Exceeds the renewal interval, so that one slow renewal does not interrupt service. */
const LEASE_MS = 5_000

export interface AccessLeaseOptions {
  /** Functions that each reload one kind of setting from the store. */
  readonly reads: readonly (() => Promise<void>)[]
  /** Rejects while a restore into the store is in progress. */
  readonly requireFinished?: () => Promise<void>
  /** A monotonic clock. */
  readonly nowMs: () => number
}

export class AccessLease {
  readonly #options: AccessLeaseOptions
  #untilMs: number
  #renewal: Promise<void> | undefined
  #confirmation: Promise<void> | undefined
  #isFilled = false

  /** The lease starts out valid, so create it immediately after reading the settings. */
  constructor(options: AccessLeaseOptions) {
    this.#options = options
    this.#untilMs = options.nowMs() + LEASE_MS
  }

  get isValid(): boolean {
    return this.#options.nowMs() < this.#untilMs
  }

  /** Reloads the settings and extends the lease. Rejects on any failure, but only a store outage ends the lease. */
  async renew(): Promise<void> {
    const { reads, requireFinished, nowMs } = this.#options
    const untilMs = nowMs() + LEASE_MS
    // Do not load the partial settings of an unfinished restore.
    if (!this.#isFilled) await requireFinished?.().catch((error) => this.#fail(error))
    const results = await Promise.allSettled(reads.map((read) => read().catch((error) => this.#fail(error))))
    const failures = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []))
    const outage = failures.find(isOutage)
    if (outage === undefined) this.#untilMs = Math.max(this.#untilMs, untilMs)
    if (failures.length > 0) throw outage ?? failures[0]
  }

  /** Renews the lease if it has expired. Rejects with a `StoreError` if the store is unavailable. */
  async require(): Promise<void> {
    // Try twice: the first call may join a pending renewal that began too long ago.
    if (!this.isValid) await this.#renewOnce()
    if (!this.isValid) await this.#renewOnce()
  }

  /** Whether the store is known to contain documents and complete settings, so no restore can be in progress. */
  get isFilled(): boolean {
    return this.#isFilled
  }

  /** Records that the store has documents. Rejects if the store is unavailable or is being restored. */
  confirmFilled(): Promise<void> {
    this.#confirmation ??= this.renew()
      .catch(unlessReported)
      .then(() => {
        this.#isFilled = true
      })
      .finally(() => {
        this.#confirmation = undefined
      })
    return this.#confirmation
  }

  #renewOnce(): Promise<void> {
    this.#renewal ??= this.renew()
      .catch(unlessReported)
      .finally(() => {
        this.#renewal = undefined
      })
    return this.#renewal
  }

  #fail(error: unknown): never {
    if (isOutage(error)) this.#untilMs = Number.NEGATIVE_INFINITY
    throw error
  }
}

/** A damaged setting is not an outage: the server keeps using the cached value. */
const isOutage = (error: unknown): boolean => error instanceof StoreError && !(error instanceof DamagedStoreError)

/** Rethrows only outages. Other failures are reported by the periodic renewal. */
function unlessReported(error: unknown): void {
  if (isOutage(error)) throw error
}

/** Wraps a store so that reads wait for a valid lease. Revoked sessions are thus closed before a read returns. */
export function leasedStore(store: Store, lease: AccessLease): Store {
  const leased = <T>(result: T): T | Promise<T> => (lease.isValid ? result : lease.require().then(() => result))
  const found = <T>(result: T): T | Promise<T> =>
    lease.isFilled ? leased(result) : lease.confirmFilled().then(() => leased(result))
  const page = <T extends Page<unknown>>(result: T): T | Promise<T> =>
    (result.items.length > 0 ? found : leased)(result)
  return overriding(store, {
    head: (key) => store.head(key).then((head) => (head ? found(head) : leased(head))),
    log: (key, options) => store.log(key, options).then(leased),
    snapshot: (key) => store.snapshot(key).then(leased),
    documents: (tenant, options) => store.documents(tenant, options).then(page),
    tenantLog: (tenant, options) =>
      store.tenantLog(tenant, options).then((entries) => (entries.length > 0 ? found : leased)(entries)),
  })
}

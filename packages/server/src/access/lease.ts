/**
 * A server holds keys, rules and sign-outs in memory, and other servers on its store may change them. So it accepts and
 * delivers changes only for a limited time after it has read them. Otherwise a server without its database would go on
 * through its peers, or serve a client first when the database returns.
 *
 * A restore may fill the store of a running server for as long as that is empty. It writes the settings last, so the
 * first document that the server finds is served only after it has seen that no restore is under way.
 */
import { DamagedStoreError, type Page, type Store, StoreError } from '@joinery/sync'
import { overriding } from '../damage/watched-store.ts'

/** Longer than the time between two reads, so that a slow one does not interrupt anything. */
const LEASE_MS = 5_000

export interface AccessLeaseOptions {
  /** Read one kind of setting each. */
  readonly reads: readonly (() => Promise<void>)[]
  /** Rejects while the store is being filled. */
  readonly requireFinished?: () => Promise<void>
  /** Its clock is never set back. */
  readonly nowMs: () => number
}

export class AccessLease {
  readonly #options: AccessLeaseOptions
  #untilMs: number
  #renewal: Promise<void> | undefined
  #confirmation: Promise<void> | undefined
  #isFilled = false

  /** The settings must just have been read. */
  constructor(options: AccessLeaseOptions) {
    this.#options = options
    this.#untilMs = options.nowMs() + LEASE_MS
  }

  get isValid(): boolean {
    return this.#options.nowMs() < this.#untilMs
  }

  /** Reads the settings. Rejects if one cannot be read; the lease ends only if the store is unavailable. */
  async renew(): Promise<void> {
    const { reads, requireFinished, nowMs } = this.#options
    const untilMs = nowMs() + LEASE_MS
    // A part of the settings must not be taken for all of them.
    if (!this.#isFilled) await requireFinished?.().catch((error) => this.#fail(error))
    const results = await Promise.allSettled(reads.map((read) => read().catch((error) => this.#fail(error))))
    const failures = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []))
    const outage = failures.find(isOutage)
    if (outage === undefined) this.#untilMs = Math.max(this.#untilMs, untilMs)
    if (failures.length > 0) throw outage ?? failures[0]
  }

  /** Renews the lease if it has ended. Rejects with the `StoreError` that prevents this. */
  async require(): Promise<void> {
    // A read that is under way may have begun too long ago.
    if (!this.isValid) await this.#renewOnce()
    if (!this.isValid) await this.#renewOnce()
  }

  /** Whether the store is known to have documents, and all of its settings. */
  get isFilled(): boolean {
    return this.#isFilled
  }

  /** Call it after a document was found. Rejects with `STORE_UNFINISHED`, or like `require`. */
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

/** A damaged setting is no reason to stop serving: it stays as it was. */
const isOutage = (error: unknown): boolean => error instanceof StoreError && !(error instanceof DamagedStoreError)

/** The regular renewal reports other failures than outages. */
function unlessReported(error: unknown): void {
  if (isOutage(error)) throw error
}

/** A store whose documents are returned only under a valid lease. Renewing it first ends the sessions that are revoked. */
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

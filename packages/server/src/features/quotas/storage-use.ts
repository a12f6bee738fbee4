/**
 * Tracks each tenant's stored documents and bytes. A tenant with a limit is measured once and then counted
 * incrementally. It is measured again after other servers write, or when it reaches the limit after a compaction.
 */
import type { Store, StoredUse } from '@joinery/sync'
import type { Excess } from '../../documents/excess.ts'
import { measureUse } from './measure.ts'
import { Reservations } from './reservations.ts'
import type { TenantLimits } from './types.ts'

export interface StorageUseOptions {
  readonly store: Store
  readonly nowMs: () => number
}

interface Use {
  documents: number
  bytes: number
  /** The number of commits by other servers since the last measurement. */
  others: number
  /** Whether actual usage may be lower than counted, for example after a compaction. */
  mayBeLess: boolean
}

interface Known extends Use {
  readonly atMs: number
  readonly tookMs: number
}

interface Measuring {
  readonly result: Promise<Known>
  /** Changes in usage since this measurement began. */
  readonly meanwhile: Use
}

/** After a measurement, wait this multiple of its duration before measuring again. */
const REST = 20
/** A write waits for a fresh measurement if the previous one took at most this long. */
const QUICK_MS = 10
/** Bounds memory use, because callers can use arbitrary tenant names on a server without keys. */
const TENANTS_MAX = 10_000

export class StorageUse {
  readonly reservations: Reservations = new Reservations()
  readonly #options: StorageUseOptions
  readonly #known = new Map<string, Known>()
  readonly #measuring = new Map<string, Measuring>()

  constructor(options: StorageUseOptions) {
    this.#options = options
  }

  /**
   * Returns the limit that adding `more` would exceed, if any. Asynchronous if usage is unknown or may be stale.
   * @param id the document to reserve the storage for, if it fits.
   */
  excess(
    tenant: string,
    limits: TenantLimits,
    more: StoredUse,
    id?: string,
  ): Excess | undefined | Promise<Excess | undefined> {
    if (limits.documents === undefined && limits.bytes === undefined) return undefined
    if (id !== undefined) this.reservations.release({ tenant, id })
    const check = (stored: StoredUse): Excess | undefined => {
      const { documents, bytes } = this.reservations.of(tenant)
      const excess = excessOf({ documents: stored.documents + documents, bytes: stored.bytes + bytes }, limits, more)
      if (excess === undefined && id !== undefined) this.reservations.add({ tenant, id }, more)
      return excess
    }
    const known = this.#reliable(tenant, limits, more)
    return known === undefined ? this.measure(tenant).then(check) : check(known)
  }

  /** Returns the counted usage, or undefined if the write must wait for a new measurement. */
  #reliable(tenant: string, limits: TenantLimits, more: StoredUse): StoredUse | undefined {
    const known = this.#known.get(tenant)
    if (known === undefined) return undefined
    const isExceeded = excessOf(known, limits, more) !== undefined
    if (!isExceeded && this.#mayHaveBegun(known, limits, more)) return undefined
    const mayBeWrong = known.others > 0 || (known.mayBeLess && isExceeded)
    const isRested = this.#options.nowMs() - known.atMs >= REST * known.tookMs
    if (!mayBeWrong || !isRested) return known
    if (isExceeded || known.tookMs <= QUICK_MS) return undefined
    this.measure(tenant).catch(() => {
      // Safe to ignore: the next write measures again, and a write near the limit gets the error.
    })
    return known
  }

  /** Whether `more` may exceed the document limit, counting other servers' commits plus one not yet reported. */
  #mayHaveBegun(known: Known, { documents = Number.POSITIVE_INFINITY }: TenantLimits, more: StoredUse): boolean {
    const isShared = this.#options.store.watch !== undefined
    return isShared && more.documents > 0 && known.documents + known.others + 1 + more.documents > documents
  }

  /** Records the storage that a commit added or freed. */
  add(tenant: string, { documents, bytes }: StoredUse): void {
    for (const use of this.#usesOf(tenant)) {
      use.documents += documents
      use.bytes += bytes
      // The bytes freed by a deletion are only estimated, so actual usage may be lower.
      if (documents < 0) use.mayBeLess = true
    }
  }

  compacted(tenant: string): void {
    for (const use of this.#usesOf(tenant)) use.mayBeLess = true
  }

  /** Records a commit by another server, for one tenant or, if `tenant` is omitted, for all tenants. */
  changedElsewhere(tenant?: string): void {
    const tenants = tenant === undefined ? new Set([...this.#known.keys(), ...this.#measuring.keys()]) : [tenant]
    for (const each of tenants) for (const use of this.#usesOf(each)) use.others += 1
  }

  /** Returns the counters to update: the known usage, and the delta for any measurement in progress. */
  #usesOf(tenant: string): readonly Use[] {
    return [this.#known.get(tenant), this.#measuring.get(tenant)?.meanwhile].filter((use) => use !== undefined)
  }

  measure(tenant: string): Promise<Readonly<StoredUse>> {
    const running = this.#measuring.get(tenant)
    if (running !== undefined) return running.result
    const meanwhile: Use = { documents: 0, bytes: 0, others: 0, mayBeLess: false }
    const result = this.#measure(tenant, meanwhile).finally(() => this.#measuring.delete(tenant))
    this.#measuring.set(tenant, { result, meanwhile })
    return result
  }

  async #measure(tenant: string, meanwhile: Use): Promise<Known> {
    const { store, nowMs } = this.#options
    const startedMs = nowMs()
    const { documents, bytes } = await measureUse(store, tenant)
    const atMs = nowMs()
    const known: Known = {
      // Concurrent writes may be counted twice. A new measurement corrects that when the limit is reached.
      documents: documents + meanwhile.documents,
      bytes: bytes + meanwhile.bytes,
      others: meanwhile.others,
      mayBeLess: meanwhile.mayBeLess || meanwhile.bytes > 0 || this.reservations.of(tenant).bytes > 0,
      atMs,
      // Ignore the first measurement's duration, which may include waiting for a database connection.
      tookMs: this.#known.has(tenant) ? atMs - startedMs : 0,
    }
    if (this.#known.size >= TENANTS_MAX) this.#known.clear()
    this.#known.set(tenant, known)
    return known
  }
}

function excessOf(known: StoredUse, { documents, bytes }: TenantLimits, more: StoredUse): Excess | undefined {
  if (more.documents > 0 && documents !== undefined && known.documents + more.documents > documents) {
    return { limit: 'documents', max: documents }
  }
  if (bytes !== undefined && known.bytes + more.bytes > bytes) return { limit: 'bytes', max: bytes }
  return undefined
}

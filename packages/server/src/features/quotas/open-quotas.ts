/** Enforces tenant limits on storage, connections and operation rate. */
import type { DocumentKey, Store, StoredUse } from '@joinery/sync'
import { ownerOf } from '@joinery/sync/internal'
import type { Excess } from '../../documents/excess.ts'
import { BEAT_MS } from '../../values/server-beats.ts'
import { Connections } from './connections.ts'
import { LimitBook } from './limit-book.ts'
import { measureUse } from './measure.ts'
import { Rates } from './rates.ts'
import { ServerShares, type Share } from './server-shares.ts'
import { StorageUse } from './storage-use.ts'
import type { Allowance, LimitAdmin, TenantLimits, TenantQuota, TenantUse } from './types.ts'

/** The dependencies of tenant quotas. */
export interface QuotasOptions {
  /** The store that holds the quota settings, and whose usage is measured. */
  readonly store: Store
  /** Returns cryptographically secure random bytes. */
  readonly random: (bytes: number) => Uint8Array
  /** Returns the current time in milliseconds. */
  readonly nowMs: () => number
  /** Called when usage counts cannot be exchanged with other servers. */
  readonly onWarning: (message: string, cause: unknown) => void
}

/** The quota interface used by the document service. */
export interface Quotas {
  /** Reads and changes the quotas. */
  readonly admin: LimitAdmin
  /** Blocks a tenant, or unblocks it and restores its previous limits. */
  block(tenant: string, isBlocked: boolean): Promise<void>
  /** Returns the limit that adding `more` would exceed, if any. Asynchronous only if usage must be measured. */
  excess(tenant: string, more: StoredUse, id?: string): Excess | undefined | Promise<Excess | undefined>
  /** Releases the storage that `excess` reserved for a document. */
  release?(key: DocumentKey): void
  /** Records the storage that a commit added or freed. */
  stored(tenant: string, change: StoredUse): void
  /** Reports that a compaction has changed how much storage the tenant uses. */
  compacted(tenant: string): void
  /** Counts operations against the tenant's rate limit. */
  spend(tenant: string, operations: number, isAllowed?: boolean): Allowance | undefined
  /** Counts a connection against the tenant's quota. Resolves to a function that releases it. */
  connect(tenant: string): Promise<() => void>
  /** Loads limits that were changed through other servers. */
  refresh(): Promise<void>
  /** Stops background work. Idempotent. */
  close(): Promise<void>
}

export async function openQuotas({ store, random, nowMs, onWarning }: QuotasOptions): Promise<Quotas> {
  const book = new LimitBook({ store, random })
  await book.refresh()
  const use = new StorageUse({ store, nowMs })
  const rates = new Rates(nowMs)
  let perSecond: ReadonlyMap<string, number> = new Map()
  const shares = new ServerShares({ store, nowMs, own: () => ownShare() })
  const connections = new Connections(shares)
  const ownShare = (): Share => {
    const tenants = new Set([...connections.tenants, ...perSecond.keys()])
    const limited = [...tenants].filter((tenant) => isShared(book.of(tenant)))
    return Object.fromEntries(
      limited.map((tenant) => [tenant, [connections.of(tenant), perSecond.get(tenant) ?? 0] as const]),
    )
  }
  const beat = async (): Promise<void> => {
    perSecond = rates.look()
    if (!shares.isNeeded) return
    await shares.publish()
    await shares.read()
  }
  const timer = setInterval(() => {
    beat().catch((error: unknown) => onWarning('could not synchronize quota usage with other servers', error))
  }, BEAT_MS).unref()
  const unwatch = store.watch?.((event) =>
    use.changedElsewhere(event.type === 'commit' ? ownerOf(event.key).tenant : undefined),
  )
  /** Returns this server's share of a tenant's rate: what other servers leave unused, but at least an equal share. */
  const rateOf = (tenant: string, max: number): number => {
    const others = shares.othersOf(tenant)
    return others.servers === 0 ? max : Math.max(max / (others.servers + 1), max - others.operations)
  }
  let closing: Promise<void> | undefined
  const close = async (): Promise<void> => {
    clearInterval(timer)
    unwatch?.()
    if (shares.isNeeded)
      await shares.end().catch(() => {
        // Ignore the error: this server's published usage expires anyway, as it would after a crash.
      })
  }
  return {
    admin: limitAdmin(book, store, async (tenant) => {
      if (shares.isNeeded) await shares.read()
      const others = shares.othersOf(tenant)
      return {
        connections: connections.of(tenant) + others.connections,
        operationsPerSecond: (perSecond.get(tenant) ?? 0) + others.operations,
      }
    }),
    block: (tenant, isBlocked) => book.block(tenant, isBlocked),
    excess: (tenant, more, id) => use.excess(tenant, book.of(tenant), more, id),
    release: (key) => use.reservations.release(key),
    stored: (tenant, change) => use.add(tenant, change),
    compacted: (tenant) => use.compacted(tenant),
    spend(tenant, operations, isAllowed) {
      const { operationsPerSecond: max } = book.of(tenant)
      if (max === undefined) {
        rates.count(tenant, operations)
        return undefined
      }
      return { ...rates.spend(tenant, { operations, max: rateOf(tenant, max), isAllowed }), max }
    },
    connect: (tenant) => connections.open(tenant, book.of(tenant)),
    refresh: () => book.refresh(),
    close() {
      closing ??= close()
      return closing
    },
  }
}

/** Returns whether a tenant has limits that require servers to exchange usage counts. */
const isShared = ({ connections, operationsPerSecond }: TenantLimits): boolean =>
  connections !== undefined || operationsPerSecond !== undefined

/** Manages limits directly in a store, which must either be shareable or have no running server. */
export async function openLimitAdmin(options: Pick<QuotasOptions, 'store' | 'random' | 'nowMs'>): Promise<LimitAdmin> {
  const { store } = options
  const book = new LimitBook(options)
  await book.refresh()
  const shares = new ServerShares({ ...options, own: () => ({}) })
  return limitAdmin(book, store, async (tenant) => {
    if (!shares.isNeeded) return {}
    await shares.read()
    const { servers, connections, operations: operationsPerSecond } = shares.othersOf(tenant)
    return servers === 0 ? {} : { connections, operationsPerSecond }
  })
}

function limitAdmin(book: LimitBook, store: Store, liveUseOf: (tenant: string) => Promise<TenantUse>): LimitAdmin {
  return {
    list: async () => book.list(),
    set: (change) => book.set(change),
    async show(tenant): Promise<TenantQuota> {
      const stored = await measureUse(store, tenant)
      return { tenant, limits: book.of(tenant), used: { ...stored, ...(await liveUseOf(tenant)) } }
    },
  }
}

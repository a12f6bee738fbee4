/** Types for tenant limits and usage. */
import type { Caller } from '../../types.ts'

/** The quotas that can be set for a tenant. */
export const limitNames = ['documents', 'bytes', 'connections', 'operationsPerSecond'] as const

/** The name of a tenant quota. */
export type LimitName = (typeof limitNames)[number]

/** A tenant's effective limits. An absent limit means unlimited. */
export type TenantLimits = { readonly [Name in LimitName]?: number }

/** Configured limits. An absent limit inherits the default for all tenants; null means unlimited. */
export type LimitSettings = { readonly [Name in LimitName]?: number | null }

/** An update to limits. Absent limits are unchanged, and `default` reverts to the default for all tenants. */
export type LimitChange = { readonly [Name in LimitName]?: number | null | 'default' | undefined }

/** A tenant's current usage. Connections and operations are absent if no server is counting them. */
export type TenantUse = { readonly [Name in LimitName]?: number }

/** A tenant's quotas and how much of them it uses. */
export interface TenantQuota {
  /** The tenant's name, as clients send it. */
  readonly tenant: string
  /** The quotas in effect, including those taken from the defaults. */
  readonly limits: TenantLimits
  /** The tenant's current usage. */
  readonly used: TenantUse
}

/** The quotas that an operator has set for one tenant, or as defaults. */
export interface TenantSettings {
  /** Absent for the defaults, which apply to tenants without their own settings. */
  readonly tenant?: string | undefined
  /** The quotas that were set explicitly. */
  readonly settings: LimitSettings
}

/** A request to change the quotas of one tenant, or the defaults. */
export interface TenantChange {
  /** Omit to change the defaults, which apply to tenants without their own settings. */
  readonly tenant?: string | undefined
  /** The quotas to change. Those that are omitted stay as they are. */
  readonly settings: LimitChange
}

/** Lets operators manage limits, either directly in the store or through a running server. */
export interface LimitAdmin {
  /** Returns the defaults first, then per-tenant settings sorted by name. */
  list(): Promise<readonly TenantSettings[]>
  /** Changes limits immediately on all servers that share the store. Throws `RangeError` for an invalid limit. */
  set(change: TenantChange): Promise<TenantSettings>
  /** Returns a tenant's effective quotas and current usage. */
  show(tenant: string): Promise<TenantQuota>
}

/** The current state of a tenant's rate limit. */
export interface Allowance {
  /** The maximum number of operations per second. */
  readonly max: number
  readonly available: number
  /** Milliseconds until the next operation is allowed. If nonzero, the operations were refused and not counted. */
  readonly waitMs: number
}

/** The quota interface used by HTTP requests and sessions. */
export interface TenantQuotas {
  /** Returns the tenant's limits and usage. The caller must own all of the tenant's documents. */
  show(caller: Caller): Promise<TenantQuota>
  /** Changes a tenant's limits. For operators only. */
  set(tenant: string, settings: LimitChange): Promise<TenantQuota>
  /** Blocks a tenant, or unblocks it and restores its previous limits. For operators only. */
  block(tenant: string, isBlocked: boolean): Promise<TenantQuota>
  /** Counts operations, even beyond the limit if `isAllowed`. Returns undefined if the tenant has no rate limit. */
  spend(tenant: string, operations: number, isAllowed?: boolean): Allowance | undefined
  /** Counts a connection until the returned function is called. Throws `SessionRefusal` at the tenant's limit. */
  connect(tenant: string): Promise<() => void>
}

/** Finds tenants by a substring of their name, including tenants that have keys but no documents. */
import { compareIds } from '@joinery/http'
import type { Store } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import type { KeyRing } from '../keys.ts'
import type { TenantsAnswer } from './answers.ts'
import { consoleLimits } from './limits.ts'
import { isValidKey } from './valid-key.ts'

export interface TenantSources {
  readonly store: Pick<Store, 'tenants'>
  readonly keys: Pick<KeyRing, 'list'>
  readonly connections: ReadonlyMap<string, number>
  /** Tenants with a failing webhook. */
  readonly failing: ReadonlySet<string>
  readonly nowMs: number
}

const PAGE = 1_000

export async function findTenants(
  text: string,
  { store, keys, connections, failing, nowMs }: TenantSources,
): Promise<TenantsAnswer> {
  const { listedTenantsMax, searchedTenantsMax } = consoleLimits
  const wanted = text.toLowerCase()
  const isWanted = (tenant: string): boolean => !isCompanionTenant(tenant) && tenant.toLowerCase().includes(wanted)
  const valid = new Map<string, number>()
  for (const key of keys.list()) {
    if (!key.isOperator) valid.set(key.tenant, (valid.get(key.tenant) ?? 0) + (isValidKey(key, nowMs) ? 1 : 0))
  }
  const found = new Set([...valid.keys()].filter(isWanted))
  let cursor: string | undefined
  let examined = 0
  do {
    const page = await store.tenants({ limit: PAGE, ...(cursor !== undefined && { cursor }) })
    for (const tenant of page.items.filter(isWanted)) found.add(tenant)
    examined += page.items.length
    cursor = page.cursor
  } while (cursor !== undefined && found.size < listedTenantsMax && examined < searchedTenantsMax)
  const names = [...found].sort(compareIds)
  return {
    tenants: names.slice(0, listedTenantsMax).map((name) => ({
      name,
      connections: connections.get(name) ?? 0,
      keys: valid.get(name) ?? 0,
      hasFailingWebhook: failing.has(name),
    })),
    hasMore: cursor !== undefined || names.length > listedTenantsMax,
  }
}

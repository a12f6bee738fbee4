/**
 * Marks tenants for which a backup may have omitted documents with unknown ids. Any missing document could be one of
 * them, so its grants count as lost. A mark is an ordinary value and lasts until an operator removes it.
 */
import type { DocumentKey, Store } from '@joinery/sync'
import { MARKED, settingKinds } from '../values/setting-kinds.ts'
import type { Damage } from './errors.ts'
import { hasLostGrants, hasMark } from './lost-grants.ts'

const ALL_TENANTS = settingKinds.unnamedDocuments.prefix
const markOf = (tenant: string): string => ALL_TENANTS + tenant

export const isUnnamedMark = (name: string): boolean => name.startsWith(ALL_TENANTS)

/** Returns the all-tenants marker if a head or store file is damaged, because any document may then be lost. */
export function unnamedMarksOf({ records, isCurrent }: Damage): string[] {
  return isCurrent !== undefined || records.some(({ type }) => type === 'head') ? [ALL_TENANTS] : []
}

/**
 * Stores markers for tenants that may have lost documents with unknown ids. If `tenant` is given, marks only that
 * tenant, and only if `marks` covers it.
 */
export async function markUnnamed(store: Store, marks: readonly string[], tenant?: string): Promise<void> {
  const own = tenant === undefined ? undefined : markOf(tenant)
  for (const mark of marks) {
    if (own === undefined || mark === own || mark === ALL_TENANTS) await store.setValue(own ?? mark, MARKED)
  }
}

export async function lacksUnnamed(store: Pick<Store, 'value'>, tenant: string): Promise<boolean> {
  return (await hasMark(store, markOf(tenant))) || hasMark(store, ALL_TENANTS)
}

/** Whether a backup may have omitted a document. Tenant-wide marks apply to re-uploaded copies, not new documents. */
export async function isLeftOut(store: Pick<Store, 'value'>, key: DocumentKey, isCopy: boolean): Promise<boolean> {
  return (await hasLostGrants(store, key)) || (isCopy && lacksUnnamed(store, key.tenant))
}

/** Removes all tenant-wide lost-document marks, and returns whether there were any. */
export async function forgetUnnamed(store: Store): Promise<boolean> {
  const marks = await store.values(ALL_TENANTS)
  for (const { name } of marks) await store.setValue(name, undefined)
  return marks.length > 0
}

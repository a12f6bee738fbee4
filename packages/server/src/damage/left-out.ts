/**
 * Records which data a backup of a damaged store omits. The list and the replacements for lost settings are ordinary
 * values, so the archive format is unchanged and every release restores the replacements.
 */
import { compareUtf8 } from '@joinery/core'
import type { StoreItem } from '@joinery/storage/archive'
import { isCompanionTenant } from '@joinery/sync/internal'
import type { Damage } from './errors.ts'
import { documentsAmong, LOST_GRANTS, MARKED, markOf } from './lost-grants.ts'
import { type Withdrawn, withdrawOutdatedSettings } from './outdated-settings.ts'
import { unnamedMarksOf } from './unnamed-documents.ts'

/** The name of the value that holds a `LeftOut` as JSON. */
export const leftOutValue = 'left-out-of-backup'

export interface LeftOut extends Damage, Withdrawn {
  /** Tenants whose access rules may be lost, and were replaced with an empty list. */
  readonly closedTenants: readonly string[]
  /** All API keys were lost. A revoked placeholder key was added so that authentication stays required. */
  readonly hasNoKeys: boolean
  /** All tokens issued before the backup are revoked. */
  readonly isSignedOut: boolean
}

const RULES = 'rules/'
const KEY = 'key/'
const SIGN_OUT = 'sign-out/'
const NO_KEY = '0'.repeat(16)

/** Known value names. Any other name may itself be corrupted, so the lost value could be any setting. */
const PLAUSIBLE_NAME =
  /^(key\/|identity\/|limits\/|sign-out\/|future-token\/|lost-grants\/|own\/|(keys|rules|limits|sign-outs)-changed$)/

/** Yields all items of a store. If `damage` is non-empty at the end, adds a report and replaces lost settings. */
export async function* withLeftOut(
  items: AsyncIterable<StoreItem>,
  damage: Damage,
  nowMs: number,
): AsyncGenerator<StoreItem> {
  const tenants = new Set<string>()
  const values = new Map<string, string>()
  for await (const item of items) {
    if (item.type === 'document') tenants.add(item.document.head.key.tenant)
    if (item.type === 'value') values.set(item.name, item.value)
    else yield item
  }
  if (damage.records.length > 0 || damage.store !== undefined) {
    for (const { tenant } of damage.records) if (tenant !== undefined) tenants.add(tenant)
    const withdrawn = damage.store !== undefined && !damage.isCurrent && withdrawOutdatedSettings(values, nowMs)
    const leftOut: LeftOut = { ...damage, ...withdrawn, ...replaceLostSettings(values, { damage, tenants, nowMs }) }
    values.set(leftOutValue, JSON.stringify(leftOut))
  }
  for (const [name, value] of [...values].sort(([a], [b]) => compareUtf8(a, b))) yield { type: 'value', name, value }
}

interface Context {
  readonly damage: Damage
  /** The tenants that have documents. */
  readonly tenants: ReadonlySet<string>
  readonly nowMs: number
}

/** Replaces lost rules, keys and sign-outs with restrictive ones, because their absence would grant access. */
export function replaceLostSettings(
  values: Map<string, string>,
  { damage, tenants, nowMs }: Context,
): Omit<LeftOut, keyof Damage> {
  const lost = damage.records.filter(({ type }) => type === 'value').map(({ id }) => id)
  const isPlausible = (name: string) =>
    name.startsWith(RULES) ? tenants.has(name.slice(RULES.length)) : PLAUSIBLE_NAME.test(name)
  const unknown = lost.filter((name) => !isPlausible(name))
  const isUncertain = damage.store !== undefined || unknown.length > 0
  const under = (prefix: string, names: Iterable<string>) => [...names].filter((name) => name.startsWith(prefix))
  // Every settings change writes a marker value. If the marker is absent and cannot have been lost, no settings of that
  // kind ever existed.
  const isUnused = (prefix: string, marker: string) =>
    damage.store === undefined &&
    unknown.length === 1 &&
    under(prefix, values.keys()).length === 0 &&
    !values.has(marker) &&
    !lost.includes(marker)
  const mayLack = (prefix: string, marker: string) =>
    under(prefix, lost).length > 0 || (isUncertain && !isUnused(prefix, marker))

  const closed = new Set(under(RULES, lost).map((name) => name.slice(RULES.length)))
  if (isUncertain && mayLack(RULES, 'rules-changed')) {
    for (const tenant of tenants) if (!values.has(RULES + tenant) && !isCompanionTenant(tenant)) closed.add(tenant)
  }
  for (const tenant of closed) values.set(RULES + tenant, '[]')

  const marks = [...documentsAmong(damage.records).map(markOf), ...unnamedMarksOf(damage), ...under(LOST_GRANTS, lost)]
  for (const name of marks) values.set(name, MARKED)

  const hasNoKeys = mayLack(KEY, 'keys-changed') && under(KEY, values.keys()).length === 0
  if (hasNoKeys) values.set(...placeholderKey('lost to damage', nowMs))

  const isSignedOut = mayLack(SIGN_OUT, 'sign-outs-changed')
  if (isSignedOut) for (const name of [...under(SIGN_OUT, lost), `${SIGN_OUT}all`]) values.set(name, String(nowMs))
  return { closedTenants: [...closed], hasNoKeys, isSignedOut }
}

/** Returns the name and value of a revoked key, which keeps authentication required in a store without other keys. */
export function placeholderKey(name: string, nowMs: number): [string, string] {
  const [at, hash] = [new Date(nowMs).toISOString(), '0'.repeat(64)]
  return [KEY + NO_KEY, JSON.stringify({ id: NO_KEY, tenant: '', name, createdAt: at, revokedAt: at, hash })]
}

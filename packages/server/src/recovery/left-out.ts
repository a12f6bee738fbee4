/**
 * Records which data a backup of a damaged store omits. The list and the replacements for lost settings are ordinary
 * values, so the archive format is unchanged and every release restores the replacements.
 */
import { compareUtf8 } from '@joinery/core'
import type { StoreItem } from '@joinery/storage/archive'
import {
  allKinds,
  kindOf,
  type Loss,
  MARKED,
  namesOfKind,
  type Settings,
  settingKinds,
} from '../values/setting-kinds.ts'
import type { Damage } from './errors.ts'
import { documentsAmong, markOf } from './lost-grants.ts'
import { unnamedMarksOf } from './unnamed-documents.ts'

/** The name of the value that holds a `LeftOut` as JSON. */
export const leftOutValue = 'left-out-of-backup'

/** The settings that were disabled because lost writes may have revived a revoked key or a removed rule. */
interface Withdrawn {
  /** The last readable rules of each tenant, as JSON. They were replaced by an empty list. */
  readonly outdatedRules?: Readonly<Record<string, string>>
  /** The number of keys that were revoked. */
  readonly outdatedKeys?: number
}

export interface LeftOut extends Damage, Withdrawn {
  /** Tenants whose access rules may be lost, and were replaced with an empty list. */
  readonly closedTenants: readonly string[]
  /** All API keys were lost. A revoked placeholder key was added so that authentication stays required. */
  readonly hasNoKeys: boolean
  /** All tokens issued before the backup are revoked. */
  readonly isSignedOut: boolean
}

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
    const leftOut: LeftOut = {
      ...damage,
      ...withdrawn,
      ...replaceLostSettings(values, { damage, tenants, nowMs, isBackup: true }),
    }
    values.set(leftOutValue, JSON.stringify(leftOut))
  }
  yield* settingItems(values)
}

/** Returns settings in the order of an archive. */
export function settingItems(settings: Settings): StoreItem[] {
  return [...settings].sort(([a], [b]) => compareUtf8(a, b)).map(([name, value]) => ({ type: 'value', name, value }))
}

function withdrawOutdatedSettings(values: Settings, nowMs: number): Withdrawn {
  const before = new Map(values)
  for (const [name, value] of before) values.set(name, kindOf(name)?.withdraw?.(value, nowMs) ?? value)
  const changed = [...before.keys()].filter((name) => before.get(name) !== values.get(name))
  const { rules, keys } = settingKinds
  const outdated = namesOfKind(rules, changed).map((tenant) => [tenant, before.get(rules.prefix + tenant)!] as const)
  return { outdatedRules: Object.fromEntries(outdated), outdatedKeys: namesOfKind(keys, changed).length }
}

type Context = Pick<Loss, 'tenants' | 'nowMs' | 'isBackup'> & { readonly damage: Damage }

/** Replaces lost settings with restrictive ones, because their absence could grant access. */
export function replaceLostSettings(values: Settings, { damage, ...context }: Context): Omit<LeftOut, keyof Damage> {
  const damaged = damage.records.filter(({ type }) => type === 'value').map(({ id }) => id)
  // A record whose name is corrupted could be a setting of any kind.
  const unknown = damaged.filter((name) => !isPlausible(name, context.tenants)).length
  const replaced: string[] = []
  for (const kind of allKinds) {
    const { prefix, marker = '', replace } = kind
    const [lost, intact] = [namesOfKind(kind, damaged), new Set(namesOfKind(kind, values.keys()))]
    // Every change also writes the marker, so it takes two corrupted names to hide that a kind was used.
    const isUsed = lost.length + intact.size > 0 || values.has(marker) || damaged.includes(marker)
    const isUncertain = damage.store !== undefined || unknown >= (isUsed ? 1 : 2)
    if (replace === undefined || (lost.length === 0 && !isUncertain)) continue
    for (const [name, value] of replace({ lost, intact, isUncertain, ...context })) {
      values.set(prefix + name, value)
      replaced.push(prefix + name)
    }
  }
  for (const name of [...documentsAmong(damage.records).map(markOf), ...unnamedMarksOf(damage)])
    values.set(name, MARKED)
  return {
    closedTenants: namesOfKind(settingKinds.rules, replaced),
    hasNoKeys: namesOfKind(settingKinds.keys, replaced).length > 0,
    isSignedOut: namesOfKind(settingKinds.signOuts, replaced).length > 0,
  }
}

function isPlausible(name: string, tenants: ReadonlySet<string>): boolean {
  const kind = kindOf(name)
  return kind !== undefined && kind.isPlausible?.(name.slice(kind.prefix.length), tenants) !== false
}

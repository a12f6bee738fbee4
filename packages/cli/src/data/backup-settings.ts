/** Splits and joins the settings of backups. A store keeps them as named values that have no tenant of their own. */
import { compareUtf8 } from '@joinery/core'
import { placeholderKey } from '@joinery/server/internal'
import type { StoreItem } from '@joinery/storage/archive'
import { UsageError } from '../failure.ts'
import { printable } from '../printable.ts'

export type Settings = Map<string, string>

/** The settings of one backup, and the tenants that it has data for. */
export interface BackupSettings {
  readonly settings: Settings
  readonly tenants: ReadonlySet<string>
}

const KEY = 'key/'
/** The name of the default limits, and the prefix of each tenant's own. */
const LIMITS = 'limits/'
const NAMES_TENANT = /^(?:(?:rules|limits|lost-grants\/unnamed)\/(.+)|identity\/(.+)\/[0-9a-f]+)$/s

/**
 * Returns the tenant of a setting, which is empty for an operator key. Returns undefined if the setting applies to all
 * tenants, or if its name is a hash, as for sign-outs. Those only restrict access, so every tenant gets them.
 */
export function tenantOfSetting(name: string, value: string): string | undefined {
  if (name.startsWith(KEY)) return (JSON.parse(value) as { readonly tenant: string }).tenant
  const [, tenant, ofIdentity] = NAMES_TENANT.exec(name) ?? []
  return tenant ?? ofIdentity
}

const hasKeys = (settings: Settings): boolean => [...settings.keys()].some((name) => name.startsWith(KEY))

/** Adds a revoked key if there is none, because a server without keys admits everyone. */
function requireCredentials(settings: Settings): void {
  if (!hasKeys(settings)) settings.set(...placeholderKey('keeps credentials required', 0))
}

export function settingsOfTenant(all: Settings, tenant: string): Settings {
  const settings = new Map([...all].filter(([name, value]) => (tenantOfSetting(name, value) ?? tenant) === tenant))
  if (hasKeys(all)) requireCredentials(settings)
  return settings
}

export function joinSettings(backups: readonly BackupSettings[]): Settings {
  const haveSameDefaults = new Set(backups.map(({ settings }) => settings.get(LIMITS))).size === 1
  const joined: Settings = new Map()
  for (const backup of backups) {
    for (const [name, value] of haveSameDefaults ? backup.settings : withoutDefaults(backup))
      joined.set(name, reconcile(name, joined.get(name) ?? value, value))
  }
  return joined
}

/** Turns a backup's default limits into limits of its tenants, so that they do not apply to those of other backups. */
function withoutDefaults({ settings, tenants }: BackupSettings): Settings {
  const own = new Map(settings)
  if (!own.delete(LIMITS)) return own
  const limitsOf = (tenant: string) => JSON.parse(settings.get(LIMITS + tenant) ?? '{}') as object
  for (const tenant of tenants) own.set(LIMITS + tenant, JSON.stringify({ ...limitsOf(''), ...limitsOf(tenant) }))
  return own
}

function reconcile(name: string, first: string, second: string): string {
  if (first === second || name.endsWith('-changed')) return first
  if (name.startsWith('sign-out/')) return Number(first) > Number(second) ? first : second
  const revoked = name.startsWith(KEY) && [first, second].find((key) => 'revokedAt' in JSON.parse(key))
  if (revoked) return revoked
  throw new UsageError(
    `the backups have different values for the setting ${printable(JSON.stringify(name))}`,
    'Nothing was written. Restore them into separate stores.',
  )
}

/** Yields the documents and receipts among `items`, and collects the values in `settings`. */
export async function* withoutSettings(items: AsyncIterable<StoreItem>, settings: Settings): AsyncGenerator<Content> {
  for await (const item of items) {
    if (item.type === 'value') settings.set(item.name, item.value)
    else yield item
  }
}

export type Content = Exclude<StoreItem, { readonly type: 'value' }>

export function settingItems(settings: Settings): StoreItem[] {
  return [...settings].sort(([a], [b]) => compareUtf8(a, b)).map(([name, value]) => ({ type: 'value', name, value }))
}

/** For the backup of a Durable Object, which requires credentials even if it has no keys. */
export async function* requiringCredentials(items: AsyncIterable<StoreItem>): AsyncGenerator<StoreItem> {
  const settings: Settings = new Map()
  yield* withoutSettings(items, settings)
  requireCredentials(settings)
  yield* settingItems(settings)
}

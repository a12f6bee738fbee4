import type { StoreItem } from '@joinery/storage/archive'
import { settingItems } from '../recovery/left-out.ts'
import { kindOf, namesOfKind, placeholderKey, type Settings, settingKinds } from '../values/setting-kinds.ts'

/** Backups that cannot be restored into one store. */
export class BackupConflictError extends Error {
  override readonly name = 'BackupConflictError'
  readonly advice: string

  constructor(message: string, advice: string) {
    super(message)
    this.advice = advice
  }
}

/** The settings of one backup, and the tenants that it has data for. */
export interface BackupSettings {
  readonly settings: Settings
  readonly tenants: ReadonlySet<string>
}

/** The name of the default limits, and the prefix of each tenant's own. */
const LIMITS = settingKinds.limits.prefix

/**
 * Returns the tenant of a setting, which is empty for an operator key. Returns undefined if the setting applies to all
 * tenants, or if its name is a hash, as for sign-outs. Those only restrict access, so every tenant gets them.
 */
export function tenantOfSetting(name: string, value: string): string | undefined {
  const kind = kindOf(name)
  return kind?.tenantOf?.(name.slice(kind.prefix.length), value)
}

const hasKeys = (settings: Settings): boolean => namesOfKind(settingKinds.keys, settings.keys()).length > 0

/** Adds a revoked key if there is none, because a server without keys admits everyone. */
function requireCredentials(settings: Settings): void {
  const [id, key] = placeholderKey('keeps credentials required', 0)
  if (!hasKeys(settings)) settings.set(settingKinds.keys.prefix + id, key)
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
  const merged = first === second ? first : kindOf(name)?.merge?.(first, second)
  if (merged !== undefined) return merged
  throw new BackupConflictError(
    `the backups have different values for the setting ${JSON.stringify(name)}`,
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

/** For the backup of a Durable Object, which requires credentials even if it has no keys. */
export async function* requiringCredentials(items: AsyncIterable<StoreItem>): AsyncGenerator<StoreItem> {
  const settings: Settings = new Map()
  yield* withoutSettings(items, settings)
  requireCredentials(settings)
  yield* settingItems(settings)
}

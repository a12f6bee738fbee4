/** Presents several backups, or one tenant of them, as a single backup. */
import { compareUtf8 } from '@joinery/core'
import { type ArchiveHeader, DataError, type OpenBytes, type StoreItem } from '@joinery/storage/archive'
import { type Backup, type OpenBackup, openBackup } from '@joinery/storage/internal'
import { companionTenant, isCompanionTenant } from '@joinery/sync/internal'
import { settingItems } from '../recovery/left-out.ts'
import type { Settings } from '../values/setting-kinds.ts'
import {
  BackupConflictError,
  type BackupSettings,
  type Content,
  joinSettings,
  settingsOfTenant,
  tenantOfSetting,
  withoutSettings,
} from './backup-settings.ts'

/** The pieces of files are passed on for all tenants. */
export function joinBackups(
  files: readonly OpenBytes[],
  tenant: string | undefined,
  onHeaders: (headers: readonly ArchiveHeader[]) => void,
): OpenBackup {
  return async (onPiece) => {
    const backups: Backup[] = []
    for (const open of files) backups.push(await openBackup(open, { onPiece }))
    // Sort them, so that a resumed restore does not depend on the order of the arguments.
    backups.sort(({ header: a }, { header: b }) => compareUtf8(a.madeAt + a.storeId, b.madeAt + b.storeId))
    onHeaders(backups.map(({ header }) => header))
    const oldest = backups[0]!
    if (backups.length === 1 && tenant === undefined) return oldest
    // A partial export lends its header, so that the restore refuses the whole.
    const { header } =
      backups.find((each) => each.header.content !== 'everything' || each.header.scope.tenant) ?? oldest
    return { header, items: () => joinedItems(backups, tenant) }
  }
}

async function* joinedItems(backups: readonly Backup[], only: string | undefined): AsyncGenerator<StoreItem> {
  const read: BackupSettings[] = []
  yield* byTenant(backups.map((backup) => contentOf(backup, only, (settings) => read.push(settings))))
  const seen = new Set<string>()
  for (const tenant of read.flatMap(({ tenants }) => [...tenants])) {
    if (seen.has(tenant)) {
      const problem = `more than one backup contains the tenant ${JSON.stringify(tenant)}`
      throw new BackupConflictError(problem, 'Nothing was written. Specify one backup for each tenant.')
    }
    seen.add(tenant)
  }
  if (only !== undefined && seen.size === 0)
    throw new DataError('DATA_NOT_FOUND', `the backup has no data for tenant ${JSON.stringify(only)}`)
  yield* settingItems(joinSettings(read))
}

const tenantOf = (item: Content): string => (item.type === 'document' ? item.document.head.key : item.receipt).tenant

/** Yields a backup's documents and receipts, then passes its settings to `onEnd`. */
async function* contentOf(
  backup: Backup,
  only: string | undefined,
  onEnd: (settings: BackupSettings) => void,
): AsyncGenerator<Content> {
  const all: Settings = new Map()
  const tenants = new Set<string>()
  for await (const item of withoutSettings(backup.items(), all)) {
    const tenant = tenantOf(item)
    if (only !== undefined && tenant !== only && tenant !== companionTenant(only)) continue
    if (!isCompanionTenant(tenant)) tenants.add(tenant)
    yield item
  }
  const settings = only === undefined ? all : settingsOfTenant(all, only)
  for (const [name, value] of settings) {
    const tenant = tenantOfSetting(name, value)
    if (tenant) tenants.add(tenant)
  }
  onEnd({ settings, tenants })
}

/** Merges sequences that are sorted by tenant, holding one item of each in memory. */
async function* byTenant(sources: readonly AsyncIterator<Content>[]): AsyncGenerator<Content> {
  const heads = new Map<AsyncIterator<Content>, Content>()
  const advance = async (source: AsyncIterator<Content>): Promise<void> => {
    const next = await source.next()
    if (next.done) heads.delete(source)
    else heads.set(source, next.value)
  }
  for (const source of sources) await advance(source)
  while (heads.size > 0) {
    const [source, item] = [...heads].reduce((a, b) => (compareUtf8(tenantOf(a[1]), tenantOf(b[1])) <= 0 ? a : b))
    yield item
    await advance(source)
  }
}

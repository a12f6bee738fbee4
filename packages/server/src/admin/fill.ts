/** Restores, imports and migrations. They write to the store itself, so they do not go through a running server. */
import {
  type ArchiveHeader,
  type CheckOptions,
  type ImportArchiveOptions,
  type Imported,
  importArchive,
  type Migrated,
  type MigrateOptions,
  migrate,
  type OpenBytes,
  type RestoreOptions,
  type Scope,
  type Totals,
} from '@joinery/storage/archive'
import { restoreBackup } from '@joinery/storage/internal'
import type { DocumentKey, Store } from '@joinery/sync'
import {
  type AccessChoice,
  migrateAccess,
  type RestoredAccess,
  requireNamedLogs,
  restoreAccess,
} from '../access-log/restored-access.ts'
import { moveServerActor } from '../documents/server-actor.ts'
import { IdentityImport, type ImportedIdentities } from '../features/encryption/archived-identities.ts'
import { adoptWebhooks, type CarriedWebhook, readWebhooks } from '../features/webhooks/carried.ts'
import type { ImportGuard } from '../recovery/import-guard.ts'
import { type LeftOut, leftOutValue } from '../recovery/left-out.ts'
import { documentsAmong } from '../recovery/lost-grants.ts'
import { withMissingSettings } from '../recovery/missing-settings.ts'
import { carryMissingWrites } from '../recovery/missing-writes.ts'
import { isUnnamedMark, markUnnamed, unnamedMarksOf } from '../recovery/unnamed-documents.ts'
import { namesOfKind, settingKinds } from '../values/setting-kinds.ts'
import { joinBackups } from './join-backups.ts'
import type { SourceFiles } from './source-files.ts'
import type { TargetFiles } from './target-files.ts'
import { readWebhooksPiece } from './webhooks-piece.ts'

type Reporting = 'signal' | 'onHash' | 'onProgress'

interface Restoring extends Pick<RestoreOptions, Reporting>, AccessChoice {
  /** The path of the target store, if it is in the file system. */
  readonly path: string | undefined
  /** Restores only this tenant. */
  readonly tenant: string | undefined
  /** Sees the content while it is validated, and can throw to prevent the restore. */
  readonly inspect: Pick<CheckOptions, 'onItem' | 'onPiece'>
  /** Called only after validation, so that an invalid backup creates no store. */
  readonly openTarget: () => Promise<TargetFiles>
  readonly restoresWebhooks: boolean
  readonly nowMs: () => number
}

interface Restored extends Totals {
  readonly isResumed: boolean
  readonly target: TargetFiles
  readonly access: RestoredAccess
  /** The number of webhooks, or undefined if the backups were made without them. */
  readonly webhooks: number | undefined
  /** Present if a backup was taken from a damaged store. */
  readonly leftOut: LeftOut | undefined
}

/** Joins backups into an empty store. */
export async function restoreBackups(backups: readonly OpenBytes[], options: Restoring): Promise<Restored> {
  const { tenant, path, nowMs, accessLog, asOfBackup } = options
  let target!: TargetFiles
  let backupMs: number | undefined
  let webhooks: readonly CarriedWebhook[] | undefined
  let access!: RestoredAccess
  let headers: readonly ArchiveHeader[] = []
  let leftOut: LeftOut | undefined
  const totals = await restoreBackup(
    joinBackups(backups, tenant, (found) => {
      headers = found
    }),
    {
      ...options,
      async to({ madeAt }) {
        backupMs = Date.parse(madeAt)
        await requireNamedLogs(headers, options)
        target = await options.openTarget()
        return target.store
      },
      onPiece(piece) {
        const found = readWebhooksPiece(piece)?.filter(({ webhook }) => webhook.tenant === (tenant ?? webhook.tenant))
        if (found) webhooks = [...(webhooks ?? []), ...found]
        return target.write(piece, tenant === undefined ? {} : { tenant })
      },
      async onFilled() {
        await target.list({}, backupMs)
        if (options.restoresWebhooks && webhooks) await adoptWebhooks(target.store, webhooks)
        leftOut = await takeLeftOut(target.store)
        access = await restoreAccess(
          { store: target.store, path, nowMs },
          { backups: headers, tenant, accessLog, asOfBackup },
        )
      },
    },
  )
  return { ...totals, target, access, webhooks: webhooks?.length, leftOut }
}

/** Reads the backup's list of omitted records and deletes it, so that later backups do not inherit it. */
async function takeLeftOut(restored: Store): Promise<LeftOut | undefined> {
  const text = await restored.value(leftOutValue)
  if (text === undefined) return undefined
  const leftOut = JSON.parse(text) as LeftOut
  // Add the markers for omitted documents with unknown ids, since backups from earlier releases lack them.
  await markUnnamed(restored, unnamedMarksOf(leftOut))
  await restored.setValue(leftOutValue, undefined)
  return leftOut
}

interface Importing extends Pick<ImportArchiveOptions, Reporting | 'open' | 'existing'> {
  readonly scope: Scope
  readonly guard: ImportGuard
  /** Whether missing identities are also added to tenants that have documents. */
  readonly identities: boolean
  /** Called if the archive is the backup of a damaged store. */
  readonly onLeftOut: (leftOut: LeftOut) => void
}

/** Adds an archive's documents, files and identities. `withoutRules` lists tenants with rules only in the archive. */
export async function importInto(
  target: TargetFiles,
  options: Importing,
): Promise<Imported & { readonly withoutRules: readonly string[]; readonly identities: ImportedIdentities }> {
  const { scope, guard } = options
  const { store } = target
  const names: string[] = []
  const identities = new IdentityImport(scope)
  let leftOut: LeftOut | undefined
  const isInScope = ({ tenant, id }: DocumentKey) => tenant === (scope.tenant ?? tenant) && id === (scope.id ?? id)
  const imported = await importArchive({
    ...options,
    to: store,
    onValue(name, value) {
      names.push(name)
      identities.note(name, value)
      if (name !== leftOutValue) return
      leftOut = JSON.parse(value) as LeftOut
      names.push(...unnamedMarksOf(leftOut))
      options.onLeftOut(leftOut)
    },
    onUnrelated: (key) => target.skip(key),
    onPieceFound: (piece) => target.note(piece, scope, guard),
    async onAccepted() {
      await identities.write(store, options.identities ? 'all-tenants' : 'empty-tenants')
      await guard.markLeftOut([...documentsAmong(leftOut?.records ?? []).filter(isInScope), ...target.documents])
      if (scope.id === undefined) await markUnnamed(store, names.filter(isUnnamedMark), scope.tenant)
      await target.announce()
    },
    onPiece: (piece) => target.write(piece, scope, guard),
  })
  await target.list(scope)
  const { rules } = settingKinds
  const absent = new Set(names)
  for (const { name } of await store.values(rules.prefix, ({ record }) => absent.delete(record.id))) absent.delete(name)
  const withoutRules = namesOfKind(rules, absent).filter((tenant) => tenant === (scope.tenant ?? tenant))
  return { ...imported, withoutRules, identities: identities.count }
}

interface Migrating extends Pick<MigrateOptions, Reporting | 'from'> {
  readonly files: SourceFiles
  /** The path of the target store, if it is in the file system. */
  readonly path: string | undefined
  readonly nowMs: () => number
  /** Called if the source cannot be written, and so keeps the server's share of bounded counters. */
  readonly onShareLeft: () => void
}

/** Copies a store with its files and webhooks into an empty store, which takes over its share of bounded counters. */
export function migrateInto(
  target: TargetFiles,
  { from, files, path, nowMs, onShareLeft, ...options }: Migrating,
): Promise<Migrated> {
  return migrate({
    ...options,
    from: withMissingSettings(from, nowMs),
    to: target.store,
    nowMs: nowMs(),
    async onFilled() {
      await files.copyTo(target)
      await adoptWebhooks(target.store, await readWebhooks(from))
      await carryMissingWrites(from, target.store)
      await target.list()
      await migrateAccess(from, { store: target.store, path, nowMs })
      if (!(await moveServerActor(from, target.store))) onShareLeft()
    },
  })
}

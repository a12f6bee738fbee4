/** `joinery restore` and `joinery import`: write the content of an archive into a store. */

import {
  BackupConflictError,
  ImportGuard,
  importInto,
  type LeftOut,
  Resources,
  restoreBackups,
} from '@joinery/server/internal'
import type { Scope } from '@joinery/storage/archive'
import { requireImportable } from '@joinery/storage/internal'
import { formatStoreUrl, openStore } from '@joinery/storage/url'
import { requireFinished, type Store } from '@joinery/sync'
import { storeTarget } from '../admin/direct.ts'
import { restoreTarget } from '../admin/open-admin.ts'
import type { FilesFlag, TargetFlags } from '../admin/types.ts'
import type { Environment } from '../environment.ts'
import { isMissing, openIfPresent } from '../existing-store.ts'
import { UsageError } from '../failure.ts'
import { printLine } from '../output.ts'
import { printable } from '../printable.ts'
import { fileBytes } from './archive-file.ts'
import { DamagedDataError } from './damage.ts'
import { printAbsentFiles, reportingTarget } from './files-report.ts'
import { printIdentities } from './imported-identities.ts'
import { interruption } from './interruption.ts'
import { leftOutAdvice, printGuarded, printLeftOut } from './left-out.ts'
import { progress } from './progress.ts'
import { type ReportFlags, report } from './report.ts'
import { restoreWarning } from './restore-warning.ts'
import { lastingStore, storeOrObject } from './stores.ts'
import { restoredWebhooks } from './webhooks-left-out.ts'

export interface RestoreOptions extends ReportFlags, FilesFlag {
  readonly store: string
  readonly file: string
}

export interface RestoreFlags extends TargetFlags {
  readonly webhooks?: boolean
  readonly withdrawInvitations?: boolean
}

export async function restoreStore(
  options: RestoreOptions & RestoreFlags & { readonly more: readonly string[] },
  environment: Environment,
): Promise<void> {
  const { stdout, stderr, nowMs } = environment
  const { webhooks: restoresWebhooks = false, withdrawInvitations: withdrawsInvitations = false } = options
  const destination = await restoreTarget(storeOrObject(options, environment), options, environment)
  const backups = await Promise.all([options.file, ...options.more].map(fileBytes))
  const signal = interruption(environment)
  const shown = progress(environment)
  const said = report(stdout, options)
  const owned = new Resources()
  try {
    const { target, ...restored } = await restoreBackups(backups, {
      tenant: destination.tenant,
      inspect: destination,
      openTarget: async () => reportingTarget(await destination.open(owned, signal), { shown, signal }, environment),
      restoresWebhooks,
      withdrawsInvitations,
      nowMs,
      signal,
      onHash: said.onHash,
      onProgress: ({ phase, done, total }) => shown.update(phase, done, total),
    }).finally(shown.end)
    if (restored.isResumed) stderr.write('Continued an interrupted restore.\n')
    const nodeAdvice = await destination.nodeAdvice?.(target.store)
    stderr.write(nodeAdvice ?? restoreWarning(restored.invitations, withdrawsInvitations, destination.hasAuditLog))
    said.end(restored, target.count)
    if (nodeAdvice === undefined) stderr.write(restoredWebhooks(restored.webhooks, restoresWebhooks))
    printAbsentFiles(target, options.file, environment)
    requireWhole(restored.leftOut, environment)
  } catch (error) {
    throw error instanceof BackupConflictError ? new UsageError(error.message, error.advice) : error
  } finally {
    await owned.close()
  }
}

/** Throws `DamagedDataError` if the backup was taken from a damaged store. */
function requireWhole(leftOut: LeftOut | undefined, { stderr }: Environment): void {
  if (leftOut === undefined) return
  printLeftOut(stderr, leftOut)
  throw new DamagedDataError('the backup was taken from a damaged store and is incomplete', leftOutAdvice(leftOut))
}

/** Warns about tenants without access rules. Imports skip rules, so anyone can open a document with no grants. */
function warnOfMissingRules(tenants: readonly string[], { stderr }: Environment): void {
  for (const tenant of tenants) {
    const text = `Warning: the rules of tenant ${JSON.stringify(tenant)} were not imported. Until you set them, documents without grants are open to everyone in that tenant.`
    stderr.write(`${printable(text)}\n`)
  }
}

export interface ImportOptions extends RestoreOptions {
  readonly scope: Scope
  readonly existing: 'refuse' | 'skip'
  readonly identities?: boolean
}

export async function importDocuments(options: ImportOptions, environment: Environment): Promise<void> {
  const { scope, existing, json } = options
  const url = lastingStore(options.store)
  const open = await fileBytes(options.file)
  const signal = interruption(environment)
  const shown = progress(environment)
  const said = report(environment.stdout, options)
  const isNew = isMissing(url)
  const owned = new Resources()
  const openTarget = async (): Promise<Store> => {
    const present = await openIfPresent(url)
    if (present === undefined) await requireImportable(open, { scope, signal })
    return present ?? (await openStore(url))
  }
  const destination = await storeTarget(url, { ...options, open: openTarget }, environment)
  try {
    const target = reportingTarget(await destination.open(owned, signal), { shown, signal }, environment)
    await requireFinished(target.store)
    if (isNew) environment.stderr.write(`Created the store ${formatStoreUrl(url)}.\n`)
    const guard = new ImportGuard(target.store)
    const { imported, skipped, withoutRules, identities } = await importInto(target, {
      open,
      scope,
      existing,
      guard,
      identities: options.identities ?? false,
      signal,
      onLeftOut(leftOut) {
        environment.stderr.write('Warning: the backup was taken from a damaged store.\n')
        printLeftOut(environment.stderr, leftOut)
      },
      onHash: said.onHash,
      onProgress: ({ phase, done }) => shown.update(phase, done),
    })
      .finally(shown.end)
      .finally(() => printGuarded(environment.stderr, guard))
    warnOfMissingRules(withoutRules, environment)
    printIdentities(environment.stderr, identities)
    const { count: files } = target
    const text = `${imported} documents imported, ${skipped} skipped${files > 0 ? `, ${files} files` : ''}`
    printLine(environment.stdout, json ? { imported, skipped, ...(files > 0 && { files }) } : text)
    printAbsentFiles(target, options.file, environment)
  } finally {
    await owned.close()
  }
}

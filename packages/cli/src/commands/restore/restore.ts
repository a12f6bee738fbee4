/** `joinery restore`: writes backups into an empty store. */

import {
  BackupConflictError,
  type LeftOut,
  Resources,
  restoreBackups,
  UnusableLogError,
} from '@joinery/server/internal'
import { restoreTarget } from '../../admin/open-admin.ts'
import { storeOrObject } from '../../admin/stores.ts'
import type { FilesFlag, TargetFlags } from '../../admin/types.ts'
import { fileBytes } from '../../data/archive-file.ts'
import { printAbsentFiles, reportingTarget } from '../../data/files-report.ts'
import { leftOutAdvice, printLeftOut } from '../../data/left-out.ts'
import { type ReportFlags, report } from '../../data/report.ts'
import { restoreReport } from '../../data/restore-report.ts'
import { restoredWebhooks } from '../../data/webhooks-left-out.ts'
import { DamagedDataError } from '../../failures/damage.ts'
import { UsageError } from '../../failures/failure.ts'
import type { Environment } from '../../process/environment.ts'
import { interruption } from '../../process/interruption.ts'
import { progress } from '../../process/progress.ts'

export interface RestoreOptions extends ReportFlags, FilesFlag {
  readonly store: string
  readonly file: string
}

export interface RestoreFlags extends TargetFlags {
  readonly webhooks?: boolean
  readonly accessLog?: string
  readonly asOfBackup?: boolean
}

export async function restoreStore(
  options: RestoreOptions & RestoreFlags & { readonly more: readonly string[] },
  environment: Environment,
): Promise<void> {
  const { stdout, stderr, nowMs } = environment
  const { webhooks: restoresWebhooks = false, accessLog, asOfBackup } = options
  const url = storeOrObject(options, environment)
  const destination = await restoreTarget(url, options, environment)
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
      path: 'path' in url ? url.path : undefined,
      accessLog,
      asOfBackup,
      nowMs,
      signal,
      onHash: said.onHash,
      onProgress: ({ phase, done, total }) => shown.update(phase, done, total),
    }).finally(shown.end)
    if (restored.isResumed) stderr.write('Continued an interrupted restore.\n')
    const nodeAdvice = await destination.nodeAdvice?.(target.store)
    stderr.write(nodeAdvice ?? restoreReport(restored.access))
    said.end(restored, target.count)
    if (nodeAdvice === undefined) stderr.write(restoredWebhooks(restored.webhooks, restoresWebhooks))
    printAbsentFiles(target, options.file, environment)
    requireWhole(restored.leftOut, environment)
  } catch (error) {
    if (error instanceof UnusableLogError) {
      throw new UsageError(
        `cannot use --access-log: ${error.message}`,
        'Name the folder PATH.access of the store that was last in use.',
      )
    }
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

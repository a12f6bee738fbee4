import { migrateInto, Resources, requireKnownAccess, SourceFiles } from '@joinery/server/internal'
import { storePath } from '@joinery/storage/url'
import { requireFinished } from '@joinery/sync'
import { openDirectly, storeTarget, warnIfIncomplete } from '../../admin/direct.ts'
import { lastingStore } from '../../admin/stores.ts'
import type { FilesFlag } from '../../admin/types.ts'
import { requireIntact } from '../../data/damaged-files.ts'
import { pieceCounter, reportingTarget } from '../../data/files-report.ts'
import { type ReportFlags, report } from '../../data/report.ts'
import { LOST_COUNTERS } from '../../data/restore-report.ts'
import type { Environment } from '../../process/environment.ts'
import { interruption } from '../../process/interruption.ts'
import { progress } from '../../process/progress.ts'

export interface MigrateOptions extends ReportFlags, FilesFlag {
  readonly from: string
  readonly to: string
}

export async function migrateStore(options: MigrateOptions, environment: Environment): Promise<void> {
  const [from, to] = [lastingStore(options.from), lastingStore(options.to)]
  const { stdout, stderr, nowMs } = environment
  const signal = interruption(environment)
  const shown = progress(environment)
  const said = report(stdout, options)
  const owned = new Resources()
  try {
    const source = owned.add(await openDirectly(from, {}, environment))
    await requireFinished(source.store)
    await requireKnownAccess(source.store, nowMs())
    warnIfIncomplete(await source.missingWrites(), environment)
    const storage = options.files === false ? undefined : owned.add(await source.openFiles(undefined))
    const files = new SourceFiles(storage, {}, pieceCounter('copying files', { shown, signal }))
    await files.compareWith(source)
    await files.nameOmitted(source)
    // Open the target only after all checks, so that a rejected migration creates no store.
    const destination = await storeTarget(to, options, environment)
    const target = reportingTarget(await destination.open(owned, signal), { shown, signal }, environment)
    if (options.files === false) stderr.write('Files are skipped; joinery copy-files copies them.\n')
    const migrated = await migrateInto(target, {
      from: source.store,
      files,
      path: storePath(to),
      nowMs,
      signal,
      onHash: said.onHash,
      onShareLeft: () => stderr.write(`Warning: the source cannot be written. ${LOST_COUNTERS}`),
      onProgress: ({ phase, done, total }) => shown.update(phase, done, total),
    }).finally(shown.end)
    if (migrated.isResumed) stderr.write('Continued an interrupted migration.\n')
    said.end(migrated, files.count)
    requireIntact(files.damaged, files.missing)
  } finally {
    await owned.close()
  }
}

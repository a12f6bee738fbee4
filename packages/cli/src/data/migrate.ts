/** `joinery migrate`: copies one store into another. */
import { carryMissingWrites, withMissingSettings } from '@joinery/server/internal'
import { migrate } from '@joinery/storage/archive'
import { openStore } from '@joinery/storage/url'
import { requireFinished, type Store } from '@joinery/sync'
import type { Environment } from '../environment.ts'
import { openExisting, withStore } from '../existing-store.ts'
import { warnIfIncomplete } from '../running.ts'
import { DocumentFiles, type FilesFlag } from './document-files.ts'
import { filesKnownTo } from './files-source.ts'
import { interruption } from './interruption.ts'
import { progress } from './progress.ts'
import { type ReportFlags, report } from './report.ts'
import { lastingStore } from './stores.ts'
import { webhooksLeftOut } from './webhooks-left-out.ts'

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
  const files = new DocumentFiles({ environment, shown, signal })
  const copies = new DocumentFiles({ environment, shown, signal })
  await withStore(openExisting(from), async (source) => {
    await requireFinished(source)
    await warnIfIncomplete({ store: source }, stderr)
    const { files: flag } = options
    const known = await filesKnownTo({ store: source })
    await files.openFrom(from, { ...known, ...(flag === false && { files: flag }) })
    await files.nameOmitted(known)
    await copies.checkTarget(to, options)
    // Open the target only after all checks, so that a rejected migration creates no store.
    await withStore(openStore(to), (target) => copy(source, target))
  }).finally(async () => {
    await files.close()
    await copies.close()
  })

  async function copy(source: Store, target: Store): Promise<void> {
    await copies.openFor(target, to, options)
    if (options.files === false) stderr.write('Files are skipped; joinery copy-files copies them.\n')
    stderr.write(await webhooksLeftOut({ store: source }))
    const migrating = migrate({
      from: withMissingSettings(source, nowMs),
      to: target,
      nowMs: nowMs(),
      signal,
      onHash: said.onHash,
      async onFilled() {
        await files.copyTo(copies)
        await carryMissingWrites(source, target)
        await copies.list()
      },
      onProgress: ({ phase, done, total }) => shown.update(phase, done, total),
    })
    const migrated = await migrating.finally(shown.end)
    if (migrated.isResumed) stderr.write('Continued an interrupted migration.\n')
    said.end(migrated, files.count)
    files.requireIntact()
  }
}

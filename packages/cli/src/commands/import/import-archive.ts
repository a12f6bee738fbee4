/** `joinery import`: adds the documents of an export or a backup to a store. */
import { ImportGuard, importInto, Resources } from '@joinery/server/internal'
import type { Scope } from '@joinery/storage/archive'
import { requireImportable } from '@joinery/storage/internal'
import { formatStoreUrl, openStore } from '@joinery/storage/url'
import { requireFinished, type Store } from '@joinery/sync'
import { storeTarget } from '../../admin/direct.ts'
import { isMissing, openIfPresent } from '../../admin/existing-store.ts'
import { lastingStore } from '../../admin/stores.ts'
import type { FilesFlag } from '../../admin/types.ts'
import { fileBytes } from '../../data/archive-file.ts'
import { printAbsentFiles, reportingTarget } from '../../data/files-report.ts'
import { printGuarded, printLeftOut } from '../../data/left-out.ts'
import { type ReportFlags, report } from '../../data/report.ts'
import type { Environment } from '../../process/environment.ts'
import { interruption } from '../../process/interruption.ts'
import { printLine } from '../../process/output.ts'
import { printable } from '../../process/printable.ts'
import { progress } from '../../process/progress.ts'
import { printIdentities } from './imported-identities.ts'

/** Names the tenants whose rules are only in the archive. */
function printMissingRules(tenants: readonly string[], { stderr }: Environment): void {
  for (const tenant of tenants) {
    const text = `The rules of tenant ${JSON.stringify(tenant)} were not imported. Set them to let in the people whom they named.`
    stderr.write(`${printable(text)}\n`)
  }
}

export interface ImportOptions extends ReportFlags, FilesFlag {
  readonly store: string
  readonly file: string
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
    printMissingRules(withoutRules, environment)
    printIdentities(environment.stderr, identities)
    const { count: files } = target
    const text = `${imported} documents imported, ${skipped} skipped${files > 0 ? `, ${files} files` : ''}`
    printLine(environment.stdout, json ? { imported, skipped, ...(files > 0 && { files }) } : text)
    printAbsentFiles(target, options.file, environment)
  } finally {
    await owned.close()
  }
}

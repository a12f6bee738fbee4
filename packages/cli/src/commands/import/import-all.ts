/** `joinery import --from`: imports Yjs and Automerge documents into a running server. */
import { automergeSource, type OpenSource, type Roots, rootTypes, yjsSource } from '@joinery/import/internal'
import { DamagedDataError } from '../../failures/damage.ts'
import { UsageError } from '../../failures/failure.ts'
import { choice } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { progress } from '../../process/progress.ts'
import { type ReadInput, readBatches } from './batches.ts'
import { Destination } from './destination.ts'
import { type ImportContext, importDocument } from './import-document.ts'
import type { ImportFlags, Origin } from './import-flags.ts'
import { findInputs } from './inputs.ts'
import { Report } from './report.ts'
import { openStates } from './states.ts'

/**
 * Documents are imported in batches, whose writes share flushes. One batch is converted while others are stored. Each
 * has its own connection, because a server opens 200 documents per second on one, and each document is opened twice.
 */
const BATCHES_IN_PROGRESS = 3

export async function importAll(path: string, flags: ImportFlags, environment: Environment): Promise<void> {
  const { tenant, dryRun: isDryRun = false } = flags
  if (!tenant && !isDryRun) throw new UsageError('no tenant specified', 'Specify --tenant, or use --dry-run.')
  environment.requireReader?.()
  const roots = parseRoots(flags.root ?? [])
  const open = await loadLibrary(flags.from)
  const report = new Report(flags, roots, environment)
  const states = tenant ? await openStates(flags.state, isDryRun) : undefined
  try {
    const context = { open, roots, states, isDryRun, skipsExisting: flags.existing === 'skip' }
    await importInputs(path, flags, context, report, environment)
  } finally {
    await states?.close()
  }
  if (report.total === 0)
    throw new UsageError(`found no documents in ${path}`, 'Check the path, and --id if you set it.')
  report.finish()
  if (report.refused > 0) {
    throw new DamagedDataError(
      `${report.refused} of ${report.total} documents were refused`,
      'Fix the causes listed above, and run the command again. If ids are taken, --existing skip leaves them out.',
    )
  }
}

async function importInputs(
  path: string,
  { from, id, url, tenant }: ImportFlags,
  context: Omit<ImportContext, 'destination'>,
  report: Report,
  environment: Environment,
): Promise<void> {
  const batches = readBatches(findInputs(path, from), id)
  const shown = progress(environment)
  // A worker that fails closes the generator, which stops the others.
  const work = async (): Promise<void> => {
    let destination: Destination | undefined
    const importOne = async (input: ReadInput): Promise<void> =>
      report.add(input.id, await importDocument(input, { ...context, destination }), shown.end)
    try {
      for await (const batch of batches) {
        if (tenant) destination ??= new Destination(url, tenant, environment)
        if (report.total > 0) shown.update('importing', report.total)
        await settleAll(batch.map(importOne))
      }
    } finally {
      destination?.close()
    }
  }
  await settleAll(Array.from({ length: BATCHES_IN_PROGRESS }, work)).finally(shown.end)
}

/** Like `Promise.all`, but rejects only once no task is using the store. */
async function settleAll(tasks: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(tasks)) if (result.status === 'rejected') throw result.reason
}

function parseRoots(flags: readonly string[]): Roots {
  return new Map(
    flags.map((flag) => {
      const at = flag.lastIndexOf('=')
      if (at < 0) throw new UsageError(`--root ${flag} has no type`, 'Use NAME=TYPE, as in --root title=text.')
      return [flag.slice(0, at), choice('the type of --root', flag.slice(at + 1), rootTypes)]
    }),
  )
}

async function loadLibrary(origin: Origin): Promise<OpenSource> {
  try {
    return origin === 'automerge'
      ? automergeSource(await import('@automerge/automerge'))
      : yjsSource(await import('yjs'))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') throw error
    const name = origin === 'automerge' ? '@automerge/automerge@3' : 'yjs@13'
    throw new UsageError(`${name} is not installed`, `Install it next to joinery: npm install ${name}`)
  }
}

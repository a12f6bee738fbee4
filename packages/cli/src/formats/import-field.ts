/** `joinery import --from geojson|json-ld`: writes a file into one field of a document on a running server. */
import { setImmediate } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { CoreError, type Doc } from '@joinery/core'
import { isEncrypted } from '@joinery/server/internal'
import { SessionRefusal } from '@joinery/sync'
import type { Environment } from '../environment.ts'
import { UsageError } from '../failure.ts'
import { HostRefusal } from '../host-api.ts'
import { Destination } from '../import/destination.ts'
import { printable } from '../printable.ts'
import { explained } from './explain.ts'
import { documentKeyOf, type FormatFlags, type ImportFormat } from './flags.ts'
import type { Importer, ImportPlan } from './format.ts'
import { importGeoJson } from './geojson.ts'
import { readInput } from './input.ts'
import { importJsonLd } from './json-ld.ts'

export interface FieldImportFlags extends FormatFlags {
  readonly from: ImportFormat
  readonly url: string
  readonly dryRun?: boolean
  readonly json: boolean
}

const importers: Record<ImportFormat, Importer> = { geojson: importGeoJson, 'json-ld': importJsonLd }

/** Differs from the replica of Yjs and Automerge imports, which recognize their own changes by it. */
const REPLICA = 'file-import'

export async function importField(path: string, flags: FieldImportFlags, environment: Environment): Promise<void> {
  const { tenant, id } = documentKeyOf(flags)
  const file = await readInput(path)
  const destination = new Destination(flags.url, tenant, environment, REPLICA)
  try {
    await destination.with(id, async ({ doc, send }) => {
      if (isEncrypted(doc)) {
        throw new UsageError('the document is encrypted', 'Import the file in an application that has its key.')
      }
      const plan = await importers[flags.from](doc, file, flags)
      const before = plan.items()
      const changes = await changesFor(doc, plan)
      const summary = summarize(plan, before, changes.length, flags)
      if (!flags.dryRun) for (const change of changes) await send([change])
      for (const warning of plan.warnings ?? []) environment.stderr.write(`Warning: ${printable(warning)}\n`)
      environment.stdout.write(`${summary}\n`)
    })
  } catch (error) {
    if (!(error instanceof SessionRefusal)) throw explained(error, path)
    const advice = 'Fix the cause, and run the command again. A file above 16 MB may have been imported in part.'
    throw new HostRefusal({ code: error.code, detail: error.message, advice })
  } finally {
    destination.close()
  }
}

/** Makes all changes before any is sent, so that an invalid file changes nothing. Prefers a single, atomic change. */
async function changesFor(doc: Doc, plan: ImportPlan): Promise<Uint8Array[]> {
  try {
    return await runSteps(doc, [plan.write])
  } catch (error) {
    if (error instanceof CoreError && error.code === 'CORE_LIMIT_EXCEEDED') return runSteps(doc, plan.steps())
    throw error
  }
}

async function runSteps(doc: Doc, steps: readonly (() => void)[]): Promise<Uint8Array[]> {
  const changes: Uint8Array[] = []
  for (const step of steps) {
    // Let the session send its pings, or the server would close the connection.
    await setImmediate()
    const change = doc.change(step)
    if (change !== undefined) changes.push(change)
  }
  return changes
}

function summarize(plan: ImportPlan, before: Map<string, unknown>, changes: number, flags: FieldImportFlags): string {
  const after = plan.items()
  const kept = [...after.keys()].filter((key) => before.has(key))
  const updated = kept.filter((key) => !isDeepStrictEqual(before.get(key), after.get(key))).length
  const [added, deleted] = [after.size - kept.length, before.size - kept.length]
  if (flags.json) return JSON.stringify({ added, updated, deleted, changes, dryRun: flags.dryRun === true })
  if (changes === 0) return 'Nothing to change.'
  const verb = flags.dryRun ? 'Would import' : 'Imported'
  return `${verb} ${plan.unit}: ${added} added, ${updated} updated, ${deleted} deleted.`
}

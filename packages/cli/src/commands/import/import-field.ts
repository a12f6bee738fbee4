/** `joinery import --from geojson|json-ld`: writes a file into one field of a document on a running server. */
import { setImmediate } from 'node:timers/promises'
import { type Actor, Doc } from '@joinery/core'
import { type ImportReport, pastFor, runImport } from '@joinery/core/internal/formats'
import { newActor } from '@joinery/core/system'
import { importBranch, isEncrypted } from '@joinery/server/internal'
import { SessionRefusal } from '@joinery/sync'
import { UsageError } from '../../failures/failure.ts'
import { explained } from '../../formats/explain.ts'
import { documentKeyOf, type FormatFlags, type ImportFormat } from '../../formats/flags.ts'
import type { Importer } from '../../formats/format.ts'
import { importGeoJson } from '../../formats/geojson.ts'
import { readInput } from '../../formats/input.ts'
import { importJsonLd } from '../../formats/json-ld.ts'
import type { Environment } from '../../process/environment.ts'
import { HostRefusal, hostApi } from '../../remote/host-api.ts'
import { Destination } from './destination.ts'
import { printReport } from './field-report.ts'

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
  const bytes = await readInput(path)
  const destination = new Destination(flags.url, tenant, environment, REPLICA)
  try {
    await destination.with(id, async ({ doc, send }) => {
      if (isEncrypted(doc)) {
        throw new UsageError('the document is encrypted', 'Import the file in an application that has its key.')
      }
      const file = await importers[flags.from](doc, bytes, flags)
      const actor = newActor(REPLICA)
      const past = await pastFor(file, doc, (version) => loadVersion(flags, environment, actor, version))
      const { changes, report } = await makeChanges(runImport(file, doc, past && importBranch(doc, past, { actor })))
      if (!flags.dryRun) for (const change of changes) await send([change])
      printReport(report, file.unit, flags, environment)
    })
  } catch (error) {
    if (!(error instanceof SessionRefusal)) throw explained(error, path)
    const advice = 'Fix the cause, and run the command again. A file above 16 MB may have been imported in part.'
    throw new HostRefusal({ code: error.code, detail: error.message, advice })
  } finally {
    destination.close()
  }
}

/** Makes all changes before any is sent, so that an invalid file changes nothing. */
async function makeChanges(run: Generator<Uint8Array, ImportReport>) {
  const changes: Uint8Array[] = []
  for (;;) {
    // Let the session send its pings, or the server would close the connection.
    await setImmediate()
    const step = run.next()
    if (step.done) return { changes, report: step.value }
    changes.push(step.value)
  }
}

/** Returns undefined if the server no longer has the version. */
async function loadVersion(flags: FieldImportFlags, { variables }: Environment, actor: Actor, version: number) {
  const { tenant, id } = documentKeyOf(flags)
  const target = { url: flags.url.replace(/^ws/, 'http'), key: variables.JOINERY_API_KEY, advice: 'Check --url.' }
  const api = hostApi(target, { headers: { 'x-tenant-id': tenant, 'x-node-id': REPLICA } })
  try {
    const { bytes } = await api.get<{ bytes: string }>(`/v1/docs/${encodeURIComponent(id)}`, {
      version: `${version}`,
      bytes: true,
    })
    return Doc.load(Buffer.from(bytes, 'base64'), { actor })
  } catch (error) {
    if (error instanceof HostRefusal && ['VERSION_GONE', 'VERSION_UNKNOWN'].includes(error.code)) return undefined
    throw error
  }
}

/** `joinery export --format`: writes one field of a stored document in a standard format. */

import type { Doc } from '@joinery/core'
import { type Admin, type ExportedState, isEncrypted, loadStored, notKept } from '@joinery/server/internal'
import { DataError } from '@joinery/storage/archive'
import { openArchive } from '@joinery/storage/internal'
import type { DocumentKey } from '@joinery/sync'
import { withAdmin } from '../../admin/open-admin.ts'
import { storeOrObject } from '../../admin/stores.ts'
import { openSink, requireNew, type Sink } from '../../data/archive-file.ts'
import type { DecryptFlags } from '../../data/decrypt.ts'
import { decryptionFor } from '../../data/write-store.ts'
import { UsageError } from '../../failures/failure.ts'
import { explained } from '../../formats/explain.ts'
import { documentKeyOf, type ExportFormat, type FormatFlags } from '../../formats/flags.ts'
import type { Exporter } from '../../formats/format.ts'
import { exportGeoJson, exportGeoJsonSequence } from '../../formats/geojson.ts'
import { exportJsonLd, exportNQuads } from '../../formats/json-ld.ts'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'
import { printable } from '../../process/printable.ts'

export interface FieldExportFlags extends FormatFlags, DecryptFlags {
  readonly format: ExportFormat
  readonly store: string
  readonly gzip: boolean
}

const exporters: Record<ExportFormat, Exporter> = {
  geojson: exportGeoJson,
  'geojson-seq': exportGeoJsonSequence,
  'json-ld': exportJsonLd,
  'n-quads': exportNQuads,
}

export async function exportField(path: string, flags: FieldExportFlags, environment: Environment): Promise<void> {
  const key = documentKeyOf(flags)
  requireNew(path)
  const url = storeOrObject(flags, environment)
  await withAdmin({ url, access: 'read' }, environment, async (admin) => {
    const decryption = await decryptionFor(admin, flags, environment)
    const { stored, version } = await readDocument(admin, key)
    const doc = isEncrypted(stored) ? await decryption?.content(key.id, stored) : stored
    if (doc === undefined) {
      throw new UsageError(
        'the document is encrypted',
        'Use --decrypt-as with the recovery code of one of its members.',
      )
    }
    // An encrypted document takes no import, and a frame or N-Quads may not show what an import has to compare.
    const plain = flags.plain || doc !== stored || flags.frame !== undefined || flags.format === 'n-quads'
    const text = await exporters[flags.format](doc, { ...flags, plain }, version)
    if (!plain) await keepVersion(admin, { ...key, incarnation: stored.incarnation, version }, environment)
    await writeAll(openSink({ path, gzip: flags.gzip }, environment.stdout), text)
    decryption?.requireComplete()
  }).catch((error: unknown) => {
    throw explained(error, key.id)
  })
}

/** The export is usable without its version, so a failure is only a warning. */
async function keepVersion(admin: Admin, state: ExportedState, { stderr }: Environment): Promise<void> {
  const keeping = await admin
    .keepExported(state)
    .catch((error: unknown) => notKept(`the request failed (${error instanceof Error ? error.message : error})`))
  if (keeping.status === 'kept') return
  printLine(
    stderr,
    `Warning: version ${state.version} is not kept for this export: ${printable(keeping.reason)}. Unless you name that version, an import after its compaction skips the values that both sides changed, and may delete nothing.`,
  )
}

interface StoredVersion {
  readonly stored: Doc
  readonly version: number
}

async function readDocument(admin: Admin, scope: DocumentKey): Promise<StoredVersion> {
  const { items } = await openArchive(admin.read({ content: 'documents', scope, values: false }))
  let found: StoredVersion | undefined
  for await (const item of items()) {
    if (item.type !== 'document') continue
    const { key, deleted, version } = item.document.head
    if (key.tenant === scope.tenant && !deleted) found = { stored: loadStored(item.document), version }
  }
  if (found === undefined) throw new DataError('DATA_NOT_FOUND', `there is no document "${scope.id}"`)
  return found
}

async function writeAll(sink: Sink, text: string): Promise<void> {
  try {
    await sink.write(Buffer.from(text))
    await sink.end()
  } catch (error) {
    await sink.discard()
    throw error
  }
}

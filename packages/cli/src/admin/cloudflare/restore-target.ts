/** A Durable Object as the target of a restore. Whatever it cannot hold is refused before the first write. */
import { randomUUID } from 'node:crypto'
import { folderOfScope, isEndOfFile } from '@joinery/server'
import { adminLimits, encodeAdminMessage } from '@joinery/server/internal'
import type { StoredDocument } from '@joinery/sync'
import { describeRecord } from '../../failures/damage.ts'
import { UsageError } from '../../failures/failure.ts'
import type { Environment } from '../../process/environment.ts'
import { printable } from '../../process/printable.ts'
import type { RestoreTarget, TargetFlags } from '../types.ts'
import { DocumentSizes } from './document-sizes.ts'
import type { ObjectUrl } from './object-url.ts'
import { openObject, requireTenant } from './open-object.ts'

/** Room for the name and options of the call that carries a document. */
const CALL_BYTES = 256

function requireFit(document: StoredDocument): void {
  const bytes = encodeAdminMessage(document).length + CALL_BYTES
  if (bytes <= adminLimits.requestBytesMax) return
  const name = printable(describeRecord({ type: 'head', ...document.head.key }))
  throw new UsageError(
    `the ${name} has ${bytes} bytes with its history, but a Durable Object accepts ${adminLimits.requestBytesMax}`,
    'Nothing was written. Shorten its history with joinery compact --keep, or delete it, and make a new backup.',
  )
}

function refuseOversized(): never {
  throw new UsageError(
    'the backup has documents that are too large for the Worker',
    'Nothing was written. On the source, run joinery compact --keep 0 --tenant TENANT --id ID for each, shrink or delete those that are still too large, and make a new backup. To store them anyway, pass --allow-oversized.',
  )
}

export function objectTarget(
  url: ObjectUrl,
  { files, tenant = url.tenant, allowOversized }: TargetFlags,
  { stderr }: Environment,
): RestoreTarget {
  if (tenant !== url.tenant)
    throw new UsageError('--tenant differs from the tenant in the URL', 'A restore cannot rename a tenant.')
  const sizes = new DocumentSizes()
  let needsBucket = false
  return {
    tenant,
    async onItem(item) {
      if (item.type !== 'document') return
      requireFit(item.document)
      sizes.note(item.document)
    },
    async onPiece(piece) {
      needsBucket ||= files !== false && isEndOfFile(piece) && piece.name.startsWith(folderOfScope({ tenant }))
    },
    async open(_, signal) {
      const opened = await openObject(url, { run: randomUUID(), signal })
      requireTenant(url, opened)
      const oversized = sizes.report(opened.documentBytesMax)
      if (oversized !== undefined) {
        stderr.write(oversized)
        if (!allowOversized) refuseOversized()
      }
      if (opened.hasFiles || !needsBucket)
        return { store: opened.store, files: files === false ? undefined : opened.files }
      throw new UsageError(
        'the backup has files, but the Worker has no bucket for them',
        'Pass an R2 bucket as the option "files" of syncObject, or skip files with --no-files.',
      )
    },
  }
}

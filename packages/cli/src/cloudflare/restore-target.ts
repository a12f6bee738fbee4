/** A Durable Object as the target of a restore. Whatever it cannot hold is refused before the first write. */
import { randomUUID } from 'node:crypto'
import { folderOfScope, isEndOfFile } from '@joinery/server'
import { adminLimits, encodeAdminMessage } from '@joinery/server/internal'
import type { CheckOptions, StoreItem } from '@joinery/storage/archive'
import { describeRecord } from '../data/damage.ts'
import type { FilesFlag } from '../data/document-files.ts'
import { UsageError } from '../failure.ts'
import { printable } from '../printable.ts'
import type { ObjectUrl } from './object-url.ts'
import { type OpenedObject, openObject } from './open-object.ts'

/** Room for the name and options of the call that carries a document. */
const CALL_BYTES = 256

/** Inspects a backup, then opens the object. */
interface ObjectTarget extends Pick<CheckOptions, 'onItem' | 'onPiece'> {
  readonly kind: 'object'
  readonly tenant: string
  open(signal: AbortSignal): Promise<OpenedObject>
}

async function requireFit(item: StoreItem): Promise<void> {
  if (item.type !== 'document') return
  const bytes = encodeAdminMessage(item.document).length + CALL_BYTES
  if (bytes <= adminLimits.requestBytesMax) return
  const name = printable(describeRecord({ type: 'head', ...item.document.head.key }))
  throw new UsageError(
    `the ${name} has ${bytes} bytes with its history, but a Durable Object accepts ${adminLimits.requestBytesMax}`,
    'Nothing was written. Shorten its history with joinery compact --keep, or delete it, and make a new backup.',
  )
}

export function objectTarget(
  url: ObjectUrl,
  { files, tenant = url.tenant }: FilesFlag & { readonly tenant?: string },
): ObjectTarget {
  if (tenant !== url.tenant)
    throw new UsageError('--tenant differs from the tenant in the URL', 'A restore cannot rename a tenant.')
  let needsBucket = false
  return {
    kind: 'object',
    tenant,
    onItem: requireFit,
    async onPiece(piece) {
      needsBucket ||= files !== false && isEndOfFile(piece) && piece.name.startsWith(folderOfScope({ tenant }))
    },
    async open(signal) {
      const opened = await openObject(url, { run: randomUUID(), signal })
      if (opened.hasFiles || !needsBucket) return opened
      throw new UsageError(
        'the backup has files, but the Worker has no bucket for them',
        'Pass an R2 bucket as the option "files" of syncObject, or skip files with --no-files.',
      )
    },
  }
}

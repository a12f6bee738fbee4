/** Imports one document: converts it, stores the importer's state, sends the change, and reads the result back. */
import { type ChangeRecord, readChangeRecord, replicaOf, type SchemaDoc } from '@joinery/core'
import { ImportError } from '@joinery/import'
import { advance, type Content, IMPORT_REPLICA, type OpenSource, type Roots, verify } from '@joinery/import/internal'
import { SessionRefusal, type Store } from '@joinery/sync'
import type { ReadInput } from './batches.ts'
import type { Destination, ServerDocument } from './destination.ts'
import { readState, writeState } from './states.ts'

export interface ImportContext {
  readonly open: OpenSource
  readonly roots: Roots
  /** Absent in a dry run without a tenant. */
  readonly destination: Destination | undefined
  readonly states: Store | undefined
  readonly isDryRun: boolean
  readonly skipsExisting: boolean
}

interface Success {
  readonly status: 'imported' | 'updated' | 'unchanged'
  readonly content: Content
}

export type Outcome = Success | { readonly status: 'skipped' | 'refused'; readonly reason: string }

/** The server has a document that the import must not write to. */
class ExistsError extends Error {}

export async function importDocument(input: ReadInput, context: ImportContext): Promise<Outcome> {
  if ('reason' in input) return { status: 'refused', reason: input.reason }
  const { id, parts } = input
  const { destination, skipsExisting } = context
  try {
    if (destination === undefined) {
      const content = advance({ ...context, parts, incarnation: 'dry-run' })
      return { status: 'imported', content }
    }
    const key = { tenant: destination.tenant, id }
    const { sent, ...result } = await destination.with(id, (document) => write(document, key, parts, context))
    if (sent !== undefined) await destination.with(id, ({ doc }) => readBack(doc, sent, result.content))
    return result
  } catch (error) {
    const exists = error instanceof ExistsError || (error instanceof SessionRefusal && TAKEN.includes(error.code))
    if (exists) return { status: skipsExisting ? 'skipped' : 'refused', reason: (error as Error).message }
    if (!(error instanceof ImportError || error instanceof SessionRefusal)) throw error
    return { status: 'refused', reason: `${error.message} (${error.code})` }
  }
}

const TAKEN = ['deleted', 'schema_mismatch']
/** Refusals after which the server certainly lacks the change, and would refuse it again. */
const FINAL = ['permission_denied', 'payload_too_large', 'malformed']

async function write(
  { doc, send }: ServerDocument,
  { tenant, id }: { readonly tenant: string; readonly id: string },
  parts: readonly Uint8Array[],
  { open, roots, states, isDryRun }: ImportContext,
): Promise<Success & { readonly sent?: readonly ChangeRecord[] }> {
  const key = { tenant, id, incarnation: doc.incarnation }
  const isFirst = importsIn(doc).length === 0
  if (isFirst && Object.keys(doc.toJSON() as object).length > 0) {
    throw new ExistsError('the server has another document with this id')
  }
  const earlier = isFirst ? undefined : states && (await readState(states, key))
  const content = advance({ open, parts, roots, incarnation: key.incarnation, earlier })
  const changes = content.changes.map((bytes) => readChangeRecord(bytes))
  const missing = changes.filter((change) => !has(doc, change))
  if (importsIn(doc).length > changes.length - missing.length) {
    throw new ExistsError('the document was imported with another --state, which later imports need')
  }
  const status = missing.length === 0 ? 'unchanged' : isFirst ? 'imported' : 'updated'
  if (isDryRun || states === undefined) return { status, content }

  // Store the state first: the next run sends a change that the server lacks, but cannot build on one that it lacks.
  const isKnown = status === 'unchanged' && earlier && Buffer.compare(earlier.saved, content.saved) === 0
  if (!isKnown) await writeState(states, key, content)
  if (status === 'unchanged') return { status, content }
  await send(missing.map(({ bytes }) => bytes)).catch(async (error: SessionRefusal) => {
    if (earlier !== undefined && FINAL.includes(error.code)) await writeState(states, key, earlier)
    throw error
  })
  return { status, content, sent: changes }
}

const importsIn = (doc: SchemaDoc) => doc.chain().filter(({ actor }) => replicaOf(actor) === IMPORT_REPLICA)

const has = (doc: SchemaDoc, { header, check }: ChangeRecord): boolean =>
  doc.known(header.actor) > 0 && doc.checkOf(header.actor) === check

/** Compares checksums, and also the content unless the document has other edits. */
function readBack(doc: SchemaDoc, changes: readonly ChangeRecord[], { fields }: Content): void {
  if (!changes.every((change) => has(doc, change))) {
    throw new ImportError('IMPORT_DIFFERS', 'the server does not return the changes that it has acknowledged')
  }
  if (doc.chain().length === changes.length) verify(doc, fields)
}

/**
 * The order of the steps matters. Files are read before anything is created, because that is the likeliest failure. The
 * copy is then created empty, because files need a document. The content comes last, so that nobody sees a reference to
 * a missing file.
 */
import type { FieldSpecs } from '@joinery/core'
import { hasAuthor, SEED_REPLICA } from '@joinery/core/internal'
import { CopiedContent } from '@joinery/core/internal/copy-content'
import { emptyMigration } from '@joinery/core/internal/migration-change'
import { refuse } from '@joinery/http-client/common'
import { migrateDocument } from '@joinery/http-client/document-requests'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import type { Document } from '../document/documents.ts'
import { partsOfDocument } from '../document/parts.ts'
import type { OpenDoc } from '../document/types.ts'
import { withCredentials } from '../requests/with-credentials.ts'
import { putGrant } from '../sharing/grant-requests.ts'
import { catchUp, storedFormOf } from '../up-to-date/up-to-date.ts'
import { DocumentWatch } from '../up-to-date/watch.ts'
import { readFiles, referringTo, writeFiles } from './copy-files.ts'
import { filesIn, mapFiles } from './file-references.ts'

/** Options of `copyDocument`. */
export interface CopyOptions {
  /** An owner of the copy, such as `user:ann`, beside the client's user. A client with an API key has no user. */
  readonly owner?: string
  /** Ends the call, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

/**
 * Copies the current content and the files of an open document to an unused id, without history or roles. Resolves to
 * the open copy once the server has stored it. After a failure, the copy may exist without content.
 *
 * Rejects as `upToDate` does, with `CLIENT_ARGUMENT` if the id is in use or only one of the two is encrypted, and
 * with `CORE_LIMIT_EXCEEDED` if the content does not fit in one change.
 */
export function copyDocument<S extends FieldSpecs>(
  client: Client,
  original: OpenDoc<S>,
  id: string,
  options: CopyOptions = {},
): Promise<OpenDoc<S>> {
  return copyAs(client, original, id, { ...options, form: 'same' })
}

interface CopyPlan extends CopyOptions {
  /** Whether the copy must be plain or encrypted like the original, or the opposite. */
  readonly form: 'same' | 'other'
}

export async function copyAs<S extends FieldSpecs>(
  client: Client,
  original: OpenDoc<S>,
  id: string,
  options: CopyPlan,
): Promise<OpenDoc<S>> {
  const source = partsOfDocument(original)
  if (partsOf(client).context !== source.context) refuse('CLIENT_ARGUMENT', 'the original belongs to another client')
  if (partsOf(client).documents.isOpen(id)) refuseId(id)
  const { schema, type, types } = source.options
  const copy = client.open(id, schema, { type, ...(types && { types }) })
  try {
    await fill(client, source, partsOfDocument(copy), options)
    return copy as unknown as OpenDoc<S>
  } catch (error) {
    await copy.close().catch(() => {
      // A copy that has failed need not reach the server.
    })
    throw error
  }
}

async function fill(client: Client, source: Document, target: Document, options: CopyPlan): Promise<void> {
  const { signal } = options
  await Promise.all([catchUp(source, signal), catchUp(target, signal)])
  if (source.replica.doc.version().size === 0) refuse('CLIENT_ARGUMENT', `"${source.id}" does not exist`)
  if (source.status.needsMigration) refuse('CLIENT_NOT_READY', `"${source.id}" has not been migrated yet`)
  const hasKeys = requireForms(source, target, options)
  // The original may change while its files are transferred.
  const { doc } = source.replica
  const content = new CopiedContent(doc, { id: source.context.drawActorId(), clock: doc.actor.clock })
  if (hasKeys) requireWholeFiles(content, target)
  const watch = new DocumentWatch(target, signal)
  try {
    const files = await watch.race(readFiles(client, source.id, content.toJSON(), signal))
    await watch.race(create(target))
    if (!storedFormOf(target).isOpaque && hasAuthor(doc, SEED_REPLICA)) await watch.race(markSeeded(target))
    if (options.owner !== undefined) await watch.race(putGrant(target.context, target.id, options.owner, 'owner'))
    const added = await writeFiles(client, target.id, files, watch)
    target.replica.requireWritable()
    content.writeTo(target.replica.doc, hasKeys && added.size > 0 ? referringTo(added) : undefined)
    await watch.race(target.saved())
  } finally {
    watch.stop()
  }
}

/** Returns whether either document is encrypted. */
function requireForms(source: Document, target: Document, { form }: CopyPlan): boolean {
  if (target.replica.doc.version().size > 0) refuseId(target.id)
  const [from, to] = [storedFormOf(source).isOpaque, storedFormOf(target).isOpaque]
  if (form === 'same' && from !== to) {
    refuse('CLIENT_ARGUMENT', `only one of "${source.id}" and "${target.id}" is encrypted: use convertDocument()`)
  }
  if (form === 'other' && from === to) {
    refuse(
      'CLIENT_ARGUMENT',
      `"${source.id}" and "${target.id}" are both ${to ? 'encrypted' : 'plain'}: use copyDocument()`,
    )
  }
  return from || to
}

/** A file whose members are separate fields has no place for a key. */
function requireWholeFiles(content: CopiedContent, target: Document): void {
  if (filesIn(content.toJSON()).length === 0) return
  const [spread] = filesIn(content.preview(target.replica.doc, (value) => mapFiles(value, () => ({}))))
  if (spread)
    refuse('CLIENT_ARGUMENT', 'a file is spread over several fields: store the result of files.add as one value')
}

/** Stores an empty change. If another client creates the document at the same time, the replica adopts that one. */
async function create(target: Document): Promise<void> {
  const { doc } = target.replica
  if (doc.version().size > 0) refuseId(target.id)
  target.replica.requireWritable()
  doc.change(() => {}, { evenIfEmpty: true })
  await target.saved()
  const stored = target.replica.doc
  // Encrypted documents that are created at the same time merge instead.
  const isShared = storedFormOf(target).isOpaque ? stored.version().size > 1 : stored.incarnation !== doc.incarnation
  if (isShared) refuseId(target.id)
}

/** Stores an empty seed, so that the real one does not fill the fields that were emptied in the original. */
function markSeeded({ context, id, replica }: Document): Promise<void> {
  const empty = emptyMigration(SEED_REPLICA, replica.doc.incarnation)
  return withCredentials(context, (options) => migrateDocument(id, empty, options))
}

function refuseId(id: string): never {
  return refuse('CLIENT_ARGUMENT', `cannot copy to "${id}": the id is in use`)
}

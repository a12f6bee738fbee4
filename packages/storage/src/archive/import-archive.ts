/** Imports documents from an archive into a store that may already contain other documents. */
import { type DocumentHead, type DocumentKey, type Store, type StoredDocument, StoreError } from '@joinery/sync'
import { isCompanionTenant, ownerOf } from '@joinery/sync/internal'
import { documentBytes } from '../common/stored-document.ts'
import type { PieceListener } from './archived-files.ts'
import { openArchive } from './decode-archive.ts'
import { DataError } from './errors.ts'
import type { HashListener } from './fill-store.ts'
import { runConcurrently } from './flow.ts'
import { documentHash, type Totals } from './hash.ts'
import type { Scope, StoreItem } from './items.ts'
import { type ArchiveLimits, archiveLimits } from './limits.ts'
import { checkArchive, type OpenBytes, stoppable } from './restore.ts'
import { unpacked } from './unpack.ts'

/** Hooks that let the caller validate and modify an import based on document attributes. */
interface Guard {
  /** Called for each document before anything is written. `present` is the store's existing head, if any. */
  examine(document: StoredDocument, present: DocumentHead | undefined): Promise<void>
  /** Returns the document in the form in which it should be stored. */
  prepare(document: StoredDocument): StoredDocument
  /** Returns whether to skip a document's companions (the internal documents attached to it). */
  withholds(key: DocumentKey): Promise<boolean>
}

export interface ImportArchiveOptions {
  readonly open: OpenBytes
  readonly to: Store
  /** Restricts the import to a tenant or document. */
  readonly scope?: Scope
  /**
   * How to handle a document that exists or was deleted in the store. `refuse` imports nothing at all; `skip` leaves
   * that document unchanged. Documents are never replaced, because clients may have seen their versions.
   */
  readonly existing: 'refuse' | 'skip'
  readonly guard?: Guard
  readonly onProgress?: (progress: { readonly phase: 'reading' | 'importing'; readonly done: number }) => void
  /** Called for each imported document. */
  readonly onHash?: HashListener
  /** Called for each key-value pair in the archive. These pairs are not imported. */
  readonly onValue?: (name: string, value: string) => void
  /** Called for each document that is deleted or has another incarnation in the store. Precedes `onPieceFound`. */
  readonly onUnrelated?: (key: DocumentKey) => void
  /** Called for each file piece during the validation pass, after all documents. */
  readonly onPieceFound?: PieceListener
  /** Called when the import is accepted, before anything is written. */
  readonly onAccepted?: () => Promise<void>
  /** Writes the archive's files, piece by piece. Receives the files of all documents, regardless of `scope`. */
  readonly onPiece?: PieceListener | undefined
  readonly signal?: AbortSignal | undefined
  readonly limits?: Partial<ArchiveLimits> | undefined
}

export interface Imported {
  readonly imported: number
  readonly skipped: number
  /** Totals of the whole archive. */
  readonly totals: Totals
}

/** Maximum number of existing documents listed in the error message. */
const NAMED_MAX = 5

/**
 * Imports documents after validating the whole archive, so a damaged archive changes nothing. Documents keep their
 * versions but get new log positions. Receipts and values are not imported. Throws `DATA_EXISTS`, `DATA_NOT_FOUND` if
 * nothing matches the scope, `DATA_INTERRUPTED` (repeat with `skip` to resume), archive errors such as `DATA_DAMAGED`,
 * and store errors.
 */
export async function importArchive(options: ImportArchiveOptions): Promise<Imported> {
  const { open, to, scope = {}, existing, guard, signal, limits, onHash, onPiece, onProgress = () => {} } = options
  const there: DocumentKey[] = []
  let found = 0
  const { totals } = await checkArchive(open, {
    signal,
    limits,
    onPiece: options.onPieceFound,
    onItem: async (item) => {
      if (item.type === 'value') options.onValue?.(item.name, item.value)
      const document = documentIn(item, scope)
      if (!document || isCompanion(document)) return
      found += 1
      onProgress({ phase: 'reading', done: found })
      const { key, incarnation } = document.head
      const present = await to.head(key)
      await guard?.examine(document, present)
      if (present === undefined) return
      there.push(key)
      if (present.deleted || present.incarnation !== incarnation) options.onUnrelated?.(key)
    },
  })
  if (found === 0) throw notFound()
  if (existing === 'refuse' && there.length > 0) throw exists(there)
  await options.onAccepted?.()
  const counts = { imported: 0, skipped: 0 }
  const one = async (archived: StoredDocument): Promise<void> => {
    const document = guard?.prepare(archived) ?? archived
    const isNew = await importNew(to, document)
    if (!isNew && existing === 'refuse') throw exists([document.head.key])
    counts[isNew ? 'imported' : 'skipped'] += 1
    if (isNew) onHash?.(document.head.key, documentHash(document))
    onProgress({ phase: 'importing', done: counts.imported + counts.skipped })
  }
  // Skip the companions of existing documents. Companions are imported first, so a resumed import misses none.
  const skipped = new Set(there.map(({ tenant, id }) => JSON.stringify([tenant, id])))
  const companion = async (document: StoredDocument): Promise<void> => {
    const { tenant, id } = ownerOf(document.head.key)
    if (skipped.has(JSON.stringify([tenant, id])) || (await guard?.withholds({ tenant, id }))) return
    await importNew(to, document)
  }
  const archive = await openArchive(unpacked(open()), limits, onPiece)
  await runConcurrently(stoppable(archive.items(), signal), { ...archiveLimits, ...limits }, (item) => {
    const document = documentIn(item, scope)
    return (
      document && { bytes: documentBytes(document), work: () => (isCompanion(document) ? companion : one)(document) }
    )
  })
  return { ...counts, totals }
}

/** Checks that an archive can be imported into an empty store, so that errors surface before the store is created. */
export async function requireImportable(
  open: OpenBytes,
  { scope = {}, signal }: Pick<ImportArchiveOptions, 'scope' | 'signal'>,
): Promise<void> {
  let isFound = false
  const onItem = async (item: StoreItem): Promise<void> => {
    const document = documentIn(item, scope)
    isFound ||= document !== undefined && !isCompanion(document)
  }
  await checkArchive(open, { signal, onItem })
  if (!isFound) throw notFound()
}

const notFound = () => new DataError('DATA_NOT_FOUND', 'the archive contains no matching document')

const isCompanion = ({ head }: StoredDocument): boolean => isCompanionTenant(head.key.tenant)

function documentIn(item: StoreItem, { tenant, id }: Scope): StoredDocument | undefined {
  if (item.type !== 'document') return undefined
  const key = ownerOf(item.document.head.key)
  const isMeant = (tenant === undefined || key.tenant === tenant) && (id === undefined || key.id === id)
  return isMeant ? item.document : undefined
}

/** Imports a document. Returns false if it already exists or was deleted in the store. */
async function importNew(to: Store, document: StoredDocument): Promise<boolean> {
  try {
    await to.importDocument(document, { arrival: 'now' })
    return true
  } catch (error) {
    if (error instanceof StoreError && error.code === 'STORE_CONFLICT') return false
    throw error
  }
}

function exists(keys: readonly DocumentKey[]): DataError {
  const names = keys.slice(0, NAMED_MAX).map(({ tenant, id }) => `${JSON.stringify(id)} of ${JSON.stringify(tenant)}`)
  const more = keys.length > NAMED_MAX ? ` and ${keys.length - NAMED_MAX} more` : ''
  return new DataError(
    'DATA_EXISTS',
    `these ids are taken by existing or deleted documents: ${names.join(', ')}${more}`,
  )
}

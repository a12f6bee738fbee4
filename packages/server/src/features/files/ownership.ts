/** Decides whether a store owns its file store. If ownership is in doubt, files are served but never removed. */
import { DamagedRecordError, type FileStore, ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../../documents/watched-store.ts'
import { bindingsOf } from './bindings.ts'
import { readState } from './deletions.ts'
import { isMarkOf, type Mark, readMarks, readToken, replaceMarks, writeMark } from './marks.ts'
import { filesPlace, UNKNOWN_FILES_PLACE } from './place.ts'
import { DAMAGED, type FileRecord, readRecord } from './record.ts'
import { storedFiles } from './stored-files.ts'

/**
 * The ownership status of a file store:
 * - `owned`: only this store has marked it.
 * - `empty`: it has neither marks nor files.
 * - `unmarked`: it has files but no owner, as written by earlier releases and `copy-files`.
 * - `missing`: this store has marked it, but the mark and the files are gone, as with an unmounted disk.
 * - `foreign`: another store, possibly the original of this one, has marked it.
 * - `shared`: this store owns it, and another one has written to it.
 * - `forked`: two copies of one store have used it.
 */
export type Standing = 'owned' | 'empty' | 'unmarked' | 'missing' | 'foreign' | 'shared' | 'forked'

/** The store's own record of its ownership mark. Backups omit it, but physical database copies include it. */
interface Marked {
  readonly storeId: string
  readonly place: string | undefined
  /** Set if files were added while the file store's status was `missing`. It then looks complete but lacks files. */
  readonly hasGap?: true
}

const MARKED = `${ownValuePrefix}files-marked`

type Values = Pick<Store, 'value'>

/** Reads the recorded ownership mark. Returns undefined if the file store is unmarked or may not be persistent. */
async function markedBy(store: Values): Promise<Marked | undefined> {
  const place = await filesPlace(store)
  const marked = await store.value(MARKED).then(
    (text) => (text === undefined ? undefined : (JSON.parse(text) as Marked)),
    (error: unknown): Marked => {
      if (!(error instanceof DamagedRecordError)) throw error
      // The record is damaged. Assume that files are missing, so that an unmarked file store does not look complete.
      return { storeId: '', place, hasGap: true }
    },
  )
  return marked?.place === place && place !== 'memory:' && place !== UNKNOWN_FILES_PLACE ? marked : undefined
}

/** The facts about a store that are needed to determine whether it owns a file store. */
export interface FilesOwner {
  /** Identifies the server's store. */
  readonly storeId: string
  /** Whether the store is known to have written files. */
  readonly hasWritten: boolean
  /** Whether files were added while earlier ones were missing, so that the file store only looks complete. */
  readonly hasGap: boolean
}

export async function filesOwner(store: Values & Pick<Store, 'identity'>): Promise<FilesOwner> {
  const marked = await markedBy(store)
  return { storeId: store.identity.storeId, hasWritten: marked !== undefined, hasGap: marked?.hasGap === true }
}

export async function standingOf(files: FileStore, owner: FilesOwner): Promise<Standing> {
  return judge(files, await readMarks(files), owner)
}

async function judge(files: FileStore, marks: readonly Mark[], owner: FilesOwner): Promise<Standing> {
  if (marks.some(({ role }) => role === 'fork')) return 'forked'
  const isOwner = marks.some((mark) => mark.role === 'owner' && isMarkOf(mark, owner.storeId))
  if (marks.some((mark) => !isMarkOf(mark, owner.storeId))) return isOwner ? 'shared' : 'foreign'
  if (isOwner) return 'owned'
  if (owner.hasGap) return 'missing'
  for await (const _ of storedFiles(files, '')) return 'unmarked'
  return owner.hasWritten ? 'missing' : 'empty'
}

/** Marks a file store before files are written to it: as owner if it is empty, otherwise as guest. */
export async function markFiles(files: FileStore, store: Values & Pick<Store, 'identity' | 'setValue'>): Promise<void> {
  const { storeId } = store.identity
  const marks = await readMarks(files)
  if (marks.some((mark) => isMarkOf(mark, storeId))) {
    // An earlier call may have been interrupted between its two writes.
    if ((await markedBy(store)) === undefined) await remember(store)
    return
  }
  const standing = await judge(files, marks, await filesOwner(store))
  if (standing === 'missing') await remember(store, { hasGap: true })
  await writeMark(files, storeId, standing === 'empty' ? 'owner' : 'guest')
  if (standing !== 'missing') await remember(store)
}

async function remember(
  store: Values & Pick<Store, 'identity' | 'setValue'>,
  gap: Pick<Marked, 'hasGap'> = {},
): Promise<void> {
  const text = JSON.stringify({ storeId: store.identity.storeId, place: await filesPlace(store), ...gap })
  if ((await unlessDamaged(store.value(MARKED))) !== text) await store.setValue(MARKED, text)
}

/** Returns when the store became the sole owner, by the file store's clock, or undefined if it is not. */
export async function ownedSinceMs(files: FileStore, storeId: string): Promise<number | undefined> {
  const marks = await readMarks(files)
  if (!marks.every((mark) => mark.role !== 'fork' && isMarkOf(mark, storeId))) return undefined
  return marks.find(({ role }) => role === 'owner')?.writtenMs
}

/**
 * Transfers ownership to the new id that a store gets after a move, copy or failover. Applies only to files next to the
 * store, which moved with it. Files at a URL or behind a symlink may still be in use by the original.
 */
export async function followStore(files: FileStore, store: Store): Promise<void> {
  const marked = await markedBy(store)
  const { storeId } = store.identity
  if (marked === undefined || marked.place !== undefined || marked.storeId === storeId) return
  if (await files.isLink?.()) return
  if ((await ownedSinceMs(files, marked.storeId)) !== undefined) await replaceMarks(files, storeId)
}

/** Whether a copy of this store took over its file store automatically, as happens with a shared mount. */
async function wasTakenOver(files: FileStore, store: Store): Promise<boolean> {
  return (await readToken(files, store.identity.storeId)) !== undefined
}

/** Returns the ownership status. Adopts an unmarked file store if all its files belong to this store. */
export async function settleStanding(files: FileStore, store: Store, signal: AbortSignal): Promise<Standing> {
  let standing = await standingOf(files, await filesOwner(store))
  if (standing === 'foreign' && (await wasTakenOver(files, store))) {
    await writeMark(files, store.identity.storeId, 'fork')
    return 'forked'
  }
  if (standing === 'unmarked' && (await areAllKnown(files, store, signal))) {
    await writeMark(files, store.identity.storeId, 'owner')
    standing = await standingOf(files, await filesOwner(store))
  }
  if (standing === 'owned' || standing === 'shared') await remember(store)
  return standing
}

async function areAllKnown(files: FileStore, store: Store, signal: AbortSignal): Promise<boolean> {
  let known = 0
  for await (const file of storedFiles(files, '')) {
    signal.throwIfAborted()
    const record = file.record && (await readRecord(files, file.folder))
    if (record === undefined || record === DAMAGED) continue
    if (!(await isKnown(record, store))) return false
    known += 1
  }
  return known > 0
}

/** Whether a file belongs to this store. Compares incarnations, since unrelated stores can share document ids. */
async function isKnown(record: FileRecord, store: Store): Promise<boolean> {
  const { head, tombstone } = await readState(store, { tenant: record.tenant, id: record.document })
  if (head === undefined) return false
  const known = [head.incarnation, tombstone?.incarnation]
  const incarnations = bindingsOf(record).flatMap(({ incarnation }) => incarnation ?? [])
  return incarnations.length === 0 || incarnations.some((incarnation) => known.includes(incarnation))
}

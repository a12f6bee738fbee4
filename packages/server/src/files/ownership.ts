/** Decides whether a place for files belongs to a store. In every doubt files are served, and none is removed. */
import { DamagedRecordError, type FileStore, ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../damage/watched-store.ts'
import { bindingsOf } from './bindings.ts'
import { readState } from './deletions.ts'
import { isMarkOf, type Mark, readMarks, readToken, replaceMarks, writeMark } from './marks.ts'
import { filesPlace, UNKNOWN_FILES_PLACE } from './place.ts'
import { DAMAGED, type FileRecord, readRecord } from './record.ts'
import { storedFiles } from './stored-files.ts'

/**
 * - `owned`: only this store has marked the place.
 * - `empty`: it has neither marks nor files.
 * - `unmarked`: it has files and no owner, as earlier releases and `copy-files` leave it.
 * - `missing`: this store has marked it, but the mark and the files are gone, as on a disk that is not mounted.
 * - `foreign`: another store has marked it, which may be the original of this one.
 * - `shared`: this store owns it, and another one has written to it.
 * - `forked`: two copies of one store have used it.
 */
export type Standing = 'owned' | 'empty' | 'unmarked' | 'missing' | 'foreign' | 'shared' | 'forked'

/** What the store remembers of its mark. A backup does not have it, but a copy of the database does. */
interface Marked {
  readonly storeId: string
  readonly place: string | undefined
  /** Files were added while the place was `missing`, so it only looks complete. */
  readonly hasGap?: true
}

const MARKED = `${ownValuePrefix}files-marked`

type Values = Pick<Store, 'value'>

/** Undefined if the store has not marked its present place, or if that place may end with the process. */
async function markedBy(store: Values): Promise<Marked | undefined> {
  const place = await filesPlace(store)
  const marked = await store.value(MARKED).then(
    (text) => (text === undefined ? undefined : (JSON.parse(text) as Marked)),
    (error: unknown): Marked => {
      if (!(error instanceof DamagedRecordError)) throw error
      // Assumes the worst, so that a place without the store's mark does not pass for complete.
      return { storeId: '', place, hasGap: true }
    },
  )
  return marked?.place === place && place !== 'memory:' && place !== UNKNOWN_FILES_PLACE ? marked : undefined
}

/** What a command needs to know of a store to judge a place for its files. */
export interface FilesOwner {
  readonly storeId: string
  /** Whether the store is known to have written files. */
  readonly hasWritten: boolean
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

/** Marks a place before a store writes files to it. Only an empty place becomes the store's own. */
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

/** When the store became the only owner, by the clock of the medium; undefined if it is not. */
export async function ownedSinceMs(files: FileStore, storeId: string): Promise<number | undefined> {
  const marks = await readMarks(files)
  if (!marks.every((mark) => mark.role !== 'fork' && isMarkOf(mark, storeId))) return undefined
  return marks.find(({ role }) => role === 'owner')?.writtenMs
}

/**
 * A store gets a new id when it is moved, copied or fails over. The files beside it have made the same move, so their
 * place stays its own. A place with an address or behind a link does not: the original may still use it.
 */
export async function followStore(files: FileStore, store: Store): Promise<void> {
  const marked = await markedBy(store)
  const { storeId } = store.identity
  if (marked === undefined || marked.place !== undefined || marked.storeId === storeId) return
  if (await files.isLink?.()) return
  if ((await ownedSinceMs(files, marked.storeId)) !== undefined) await replaceMarks(files, storeId)
}

/** A copy has taken the place over although it was not copied along, as happens with a mount that both can reach. */
async function wasTakenOver(files: FileStore, store: Store): Promise<boolean> {
  return (await readToken(files, store.identity.storeId)) !== undefined
}

/** Returns the standing, after adopting an unmarked place in which every file belongs to a document of this store. */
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

/** Incarnations are random, so an unrelated store with a document of the same name has another one. */
async function isKnown(record: FileRecord, store: Store): Promise<boolean> {
  const { head, tombstone } = await readState(store, { tenant: record.tenant, id: record.document })
  if (head === undefined) return false
  const known = [head.incarnation, tombstone?.incarnation]
  const incarnations = bindingsOf(record).flatMap(({ incarnation }) => incarnation ?? [])
  return incarnations.length === 0 || incarnations.some((incarnation) => known.includes(incarnation))
}

/** What a store knows about its access log. Only a store that a sync server has opened has this value. */
import { ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../documents/watched-store.ts'
import { withdrawInvitations } from './unknown-access.ts'

/** A place in a log. A compaction writes another file, in which earlier places mean nothing. */
export interface LogPlace {
  readonly file: string
  readonly bytes: number
}

/** The log from which a store was filled, with a digest of the changes of access that the store has taken from it. */
export interface SourceLog {
  readonly log: string
  readonly digest: string
}

export interface AccessState {
  /** The id that the store had when this was written. With another id, the store may have gone back since. */
  readonly storeId: string
  /** Identifies the store's file or folder, because a copy that reuses inode numbers can keep the id. */
  readonly storeFile?: string | undefined
  /** The path of the log. Absent if the store has none. */
  readonly log?: string | undefined
  /** The store has all records before this place. */
  readonly applied?: LogPlace | undefined
  readonly source?: SourceLog | undefined
  /** Set while no server has the store, unless the last one crashed. */
  readonly isStopped?: boolean | undefined
  /** Whether the servers that have opened the store since it was filled have all stopped without storing a change. */
  readonly isUnused?: boolean | undefined
  /** When the log last made up for a restore. No change of access before this time is lost. */
  readonly replayedAtMs?: number | undefined
}

const STATE = `${ownValuePrefix}access-log`

/** The member by which a store shows that it records changes of access. */
export const LOGGED: unique symbol = Symbol('logged')

/** A damaged state reads as that of another store without a log. */
export async function readAccessState(store: Pick<Store, 'value'>): Promise<AccessState | undefined> {
  const read = await unlessDamaged(store.value(STATE).then((text) => ({ text })))
  if (read === undefined) return { storeId: '' }
  return read.text === undefined ? undefined : (JSON.parse(read.text) as AccessState)
}

export function writeAccessState(store: Store, state: Omit<AccessState, 'storeId'>): Promise<void> {
  return store.setValue(STATE, JSON.stringify({ ...state, storeId: store.identity.storeId }))
}

/**
 * Returns the state of a store that a server is about to serve. Without a log, nothing can tell which invitations were
 * used in the time that a copy or an earlier state of the store lacks, so all are withdrawn.
 */
export async function settleAccessState(store: Store): Promise<AccessState | undefined> {
  const state = await readAccessState(store)
  if (Reflect.get(store, LOGGED) === true) return state
  const isSame = state?.storeId === store.identity.storeId
  if (isSame && state.log === undefined) return state
  if (state !== undefined && !isSame) await withdrawInvitations(store)
  await writeAccessState(store, {})
  return undefined
}

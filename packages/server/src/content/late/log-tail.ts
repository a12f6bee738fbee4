/** Determines which log entries a change's author had seen. */
import { type ActorId, type ChangeHeader, isReservedActor, isSnapshot, openChange, replicaOf } from '@joinery/core'
import { type DocumentHead, readLog, type Store } from '@joinery/sync'
import { documentAttributes } from '../../documents/attributes.ts'

/** The number of log entries per read. Small, because most authors are only a few versions behind. */
const PAGE = 50

export interface TailEntry {
  readonly change: Uint8Array
  readonly actor: ActorId
  readonly isSeen: boolean
}

export interface Tail {
  /** The author is assumed to have seen the log up to this version. */
  readonly version: number
  /** The changes after `version`, oldest first. */
  readonly entries: readonly TailEntry[]
}

/**
 * Returns the end of the log, marking which entries a change's author had seen. Clients receive other devices' changes
 * in log order, so the backward scan stops at the last such change seen, or at the start of the history.
 * @param pending the changes that precede the author's change but are not stored yet.
 */
export async function tailBefore(
  store: Pick<Store, 'log'>,
  head: DocumentHead,
  pending: readonly Uint8Array[],
  header: ChangeHeader,
): Promise<Tail> {
  const known = new Map<ActorId, number>([[header.actor, header.first - 1]])
  const learn = ({ deps }: ChangeHeader): void => {
    for (const { actor, counter } of deps) known.set(actor, Math.max(counter, known.get(actor) ?? 0))
  }
  learn(header)
  const entries: TailEntry[] = []
  let version = head.version + pending.length
  for await (const change of newestFirst(store, head, pending)) {
    if (isSnapshot(change)) break
    const earlier = openChange(change).header
    const { actor } = earlier
    const isSeen = earlier.first <= (known.get(actor) ?? 0)
    const isOfOthers = !isReservedActor(actor) && replicaOf(actor) !== replicaOf(header.actor)
    if (isSeen && isOfOthers && version <= head.version) break
    if (isSeen) learn(earlier)
    entries.push({ change, actor, isSeen })
    version -= 1
  }
  return { version, entries: entries.reverse() }
}

/** Yields the pending and stored changes, newest first, back to the earliest version that can be loaded. */
async function* newestFirst(
  store: Pick<Store, 'log'>,
  head: DocumentHead,
  pending: readonly Uint8Array[],
): AsyncIterable<Uint8Array> {
  yield* pending.toReversed()
  const { base } = documentAttributes(head)
  const first = head.compactedVersion > base ? Math.max(head.compactedVersion, head.snapshotVersion) : base
  for (let upTo = head.version; upTo > first; upTo -= PAGE) {
    const page = await readLog(store, head, { after: Math.max(first, upTo - PAGE), upTo })
    if (page === undefined) return
    for (const { change } of page.toReversed()) yield change
  }
}

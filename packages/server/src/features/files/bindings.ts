/**
 * A binding records the document incarnation to which a file was added. A file record accumulates bindings and never
 * replaces a newer one with an older one, because stores with different histories, such as an original and its restored
 * backup, may share the record and each needs its own binding.
 */
import type { DocumentHead, LogEntry } from '@joinery/sync'
import type { Binding, FileRecord } from './record.ts'

const BINDINGS_MAX = 8

/** The facts about a document that decide whether its files are still valid. */
export interface DocumentState {
  /** The document's current metadata, if it has ever existed. */
  readonly head: Pick<DocumentHead, 'incarnation' | 'deleted' | 'version'> | undefined
  /** The document's most recent deletion. */
  readonly tombstone: Tombstone | undefined
}

export interface Tombstone extends Pick<LogEntry, 'version' | 'incarnation'> {
  /** When the document was deleted, in milliseconds since the epoch. */
  readonly storedMs?: number | undefined
}

/** Returns a binding to the document's current state, dated after its last deletion even with clock skew. */
export function boundTo({ head, tombstone }: DocumentState, nowMs: number): Required<Binding> {
  return {
    incarnation: head?.deleted === false ? head.incarnation : undefined,
    version: head?.version ?? 0,
    boundMs: Math.max(nowMs, (tombstone?.storedMs ?? 0) + 1),
  }
}

export function bindingsOf({ incarnation, version, boundMs, others = [] }: FileRecord): Binding[] {
  return [{ incarnation, version, boundMs }, ...others]
}

/** Whether all of a file's bindings are to other incarnations. A missing or deleted document matches no binding. */
export function isBoundElsewhere(record: FileRecord, { head }: Pick<DocumentState, 'head'>): boolean {
  // Records without a version may be stale: older releases did not update the record when a file was re-added.
  if (record.incarnation === undefined || record.version === undefined) return false
  return head?.deleted !== false || bindingsOf(record).every(({ incarnation }) => incarnation !== head.incarnation)
}

/** The version at which the file was last added to this incarnation; -1 if that is not recorded. */
export function lastBoundVersion(record: FileRecord, { incarnation }: { readonly incarnation: string }): number {
  return bindingsOf(record).find((binding) => binding.incarnation === incarnation)?.version ?? -1
}

const timeOf = ({ boundMs = 0 }: Binding): number => boundMs

/** Sets `others` to the newest binding per incarnation, excluding the record's own. A missing version becomes 0. */
function withOthers(record: FileRecord, bindings: readonly Binding[]): FileRecord {
  const others = new Map<string | undefined, Binding>()
  for (const binding of bindings.toSorted((a, b) => timeOf(b) - timeOf(a))) {
    const { incarnation, version = 0 } = binding
    if (incarnation !== record.incarnation && !others.has(incarnation)) others.set(incarnation, { ...binding, version })
  }
  return { ...record, others: others.size === 0 ? undefined : [...others.values()].slice(0, BINDINGS_MAX - 1) }
}

/** Returns `next` with the bindings of `previous` added. */
export function keepingBindings(next: FileRecord, previous: FileRecord): FileRecord {
  return withOthers(next, bindingsOf(previous))
}

/**
 * Merges two records of a file. The file is served if either record allows that. `present` supplies the primary
 * incarnation, because older servers ignore all other bindings.
 */
export function mergeRecords(present: FileRecord, incoming: FileRecord): FileRecord {
  const isNewer = incoming.incarnation === present.incarnation && timeOf(incoming) > timeOf(present)
  return withOthers(isNewer ? incoming : present, [...bindingsOf(present), ...bindingsOf(incoming)])
}

/**
 * A binding says to which incarnation of its document a file was added. A record collects bindings and never gives up
 * a newer one for an older one: stores with different histories, such as an original and its restored backup, may use
 * the same record, and each needs its own.
 */
import type { DocumentState } from './deletions.ts'
import type { Binding, FileRecord } from './record.ts'

const BINDINGS_MAX = 8

/** Ties a file to the present state of its document. It is later than the last deletion even if clocks differ. */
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

/** Whether the file was added only to other documents than the present one with its id, if there is one. */
export function isBoundElsewhere(record: FileRecord, { head }: Pick<DocumentState, 'head'>): boolean {
  // Earlier releases wrote no version, and did not change the record of a file that was added again.
  if (record.incarnation === undefined || record.version === undefined) return false
  return head?.deleted !== false || bindingsOf(record).every(({ incarnation }) => incarnation !== head.incarnation)
}

/** The version at which the file was last added to this incarnation; -1 if that is not recorded. */
export function lastBoundVersion(record: FileRecord, { incarnation }: { readonly incarnation: string }): number {
  return bindingsOf(record).find((binding) => binding.incarnation === incarnation)?.version ?? -1
}

const timeOf = ({ boundMs = 0 }: Binding): number => boundMs

/** The newest binding of each incarnation, except the record's own. Without a version, any deletion ends one. */
function withOthers(record: FileRecord, bindings: readonly Binding[]): FileRecord {
  const others = new Map<string | undefined, Binding>()
  for (const binding of bindings.toSorted((a, b) => timeOf(b) - timeOf(a))) {
    const { incarnation, version = 0 } = binding
    if (incarnation !== record.incarnation && !others.has(incarnation)) others.set(incarnation, { ...binding, version })
  }
  return { ...record, others: others.size === 0 ? undefined : [...others.values()].slice(0, BINDINGS_MAX - 1) }
}

/** Returns `next` with the bindings that the file has had so far. */
export function keepingBindings(next: FileRecord, previous: FileRecord): FileRecord {
  return withOthers(next, bindingsOf(previous))
}

/**
 * Combines two records of a file, so that it is served wherever one of them would be. The incarnation of `present`
 * stays first, because servers of earlier releases read no other.
 */
export function mergeRecords(present: FileRecord, incoming: FileRecord): FileRecord {
  const isNewer = incoming.incarnation === present.incarnation && timeOf(incoming) > timeOf(present)
  return withOthers(isNewer ? incoming : present, [...bindingsOf(present), ...bindingsOf(incoming)])
}

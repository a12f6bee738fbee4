import { explain } from '@joinery/core/internal'
import type { Commit, DocumentHead, ImportOptions, StoredSnapshot } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'

/** The conflict and compaction rules that all adapters share, as pure functions of a document's head. */

/** The fields of a head that the rules depend on. */
export type HeadState = Pick<
  DocumentHead,
  'version' | 'incarnation' | 'deleted' | 'snapshotVersion' | 'compactedVersion'
>

/** Throws `STORE_CONFLICT` unless the commit is based on exactly this head. */
export function checkCommit(head: HeadState | undefined, commit: Commit): void {
  const version = head?.version ?? 0
  if (commit.expectedVersion !== version) {
    throw conflict(explain(`the commit expected version ${commit.expectedVersion}, but the latest is ${version}`))
  }
  const alive = head !== undefined && !head.deleted
  if (commit.kind === 'begin') {
    if (alive) throw conflict(explain('the document already exists'))
    // Reusing a deleted document's incarnation id would resurrect its content.
    if (head?.incarnation === commit.incarnation)
      throw conflict(explain('cannot reuse the incarnation id of a deleted document'))
    return
  }
  if (!alive) throw conflict(explain(head ? 'the document was deleted' : 'the document does not exist'))
  if (head.incarnation !== commit.incarnation) throw conflict(explain('document incarnation mismatch'))
}

/** Throws `STORE_CONFLICT` unless the snapshot belongs to this head and covers the truncated part of the log. */
export function checkCompaction(head: HeadState | undefined, snapshot: StoredSnapshot): void {
  if (!head || head.deleted) throw conflict(explain('there is no document to compact'))
  if (head.incarnation !== snapshot.incarnation) throw conflict(explain('document incarnation mismatch'))
  if (snapshot.version < head.snapshotVersion) throw conflict(explain('a newer snapshot exists'))
  if (snapshot.version > head.version) throw conflict(explain('the snapshot is ahead of the document'))
  if (snapshot.version < head.compactedVersion) throw conflict(explain('the snapshot predates the start of the log'))
}

/** Throws `STORE_CONFLICT` if the document has been written or compacted since `expected` was read. */
export function checkSameHead(head: DocumentHead | undefined, expected: DocumentHead): void {
  const members = ['version', 'incarnation', 'deleted', 'snapshotVersion', 'compactedVersion', 'attributes'] as const
  if (members.some((name) => head?.[name] !== expected[name])) throw conflict(explain('the document has changed'))
}

/** Throws `STORE_CONFLICT` if the document exists or was deleted, unless `replaces` is set. */
export function checkImport(head: HeadState | undefined, { replaces = false }: ImportOptions): void {
  if (head && !replaces)
    throw conflict(explain(head.deleted ? 'the document was deleted' : 'the document already exists'))
}

/** Returns the error for importing an entry at a log position that another document uses. */
export function positionTaken(position: number): StoreError {
  return conflict(explain(`log position ${position} is already used by another document`))
}

/** Returns the head that results from a valid commit. */
export function headAfterCommit(head: DocumentHead | undefined, commit: Commit): DocumentHead {
  const { key, kind, incarnation, attributes, expectedVersion } = commit
  const version = expectedVersion + commit.entries.length
  switch (kind) {
    case 'append':
      return { ...head!, version, attributes: attributes ?? head!.attributes }
    case 'begin': {
      const begun = { key: { tenant: key.tenant, id: key.id }, version, incarnation, deleted: false }
      return { ...begun, attributes: attributes ?? '', snapshotVersion: 0, compactedVersion: expectedVersion }
    }
    case 'end':
      return { ...head!, version, deleted: true, snapshotVersion: 0, compactedVersion: version }
  }
}

/** Returns the head that results from a valid compaction. */
export function headAfterCompaction(head: DocumentHead, { version }: StoredSnapshot, keepAfter: number): DocumentHead {
  return { ...head, snapshotVersion: version, compactedVersion: Math.max(head.compactedVersion, keepAfter) }
}

function conflict(message = 'the write conflicts with the stored document'): StoreError {
  return new StoreError('STORE_CONFLICT', message)
}

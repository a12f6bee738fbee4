import type { DocumentHead, LogEntry, StoredDocument } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'

/**
 * Validates imported documents. Only states that commits and compactions could have produced are accepted, so that an
 * import cannot introduce a state that the rest of the code assumes to be impossible.
 */
export function checkStoredDocument(document: StoredDocument): void {
  const rule = misfit(document)
  if (rule !== undefined) throw new StoreError('STORE_ARGUMENT', `invalid document: ${rule}`)
}

/** Returns the first invariant that a document violates, or undefined if it is consistent. */
export function misfit(document: StoredDocument): string | undefined {
  for (const rules of [headRules, tombstoneRules, document.head.deleted ? deletedRules : livingRules, positionRules]) {
    for (const [holds, rule] of rules(document)) if (!holds) return rule
  }
  return undefined
}

/** Whether an invariant holds, and its description. */
type Rule = readonly [boolean, string]

/** Returns a document's tombstone and log entries in version order. */
export function entriesOf({ tombstone, log }: StoredDocument): readonly LogEntry[] {
  return tombstone ? [tombstone, ...log] : log
}

/** Estimates the memory used by a queued import, counting one byte per character. */
export function documentBytes(document: StoredDocument): number {
  const { head, snapshot } = document
  let bytes = head.attributes.length + (snapshot ? snapshot.bytes.byteLength + snapshot.attributes.length : 0)
  for (const entry of entriesOf(document)) bytes += entry.change.byteLength + entry.attributes.length
  return bytes
}

function* headRules({ head }: StoredDocument): Iterable<Rule> {
  const { version, snapshotVersion, compactedVersion } = head
  for (const number of [version, snapshotVersion, compactedVersion]) {
    yield [Number.isSafeInteger(number) && number >= 0, 'versions must be whole numbers']
  }
  yield [version >= 1, 'the version must be at least 1']
  yield [compactedVersion <= version && snapshotVersion <= version, 'no version may exceed the head version']
}

function* tombstoneRules({ head, tombstone }: StoredDocument): Iterable<Rule> {
  if (!tombstone) return
  yield isOf(head, tombstone)
  yield [Number.isSafeInteger(tombstone.version) && tombstone.version >= 2, 'the tombstone version must be at least 2']
  yield [
    (tombstone.incarnation === head.incarnation) === head.deleted,
    'the tombstone must have the current incarnation if and only if the document is deleted',
  ]
}

function* deletedRules({ head, tombstone, snapshot, log }: StoredDocument): Iterable<Rule> {
  yield [tombstone?.version === head.version, 'a deleted document must end with a tombstone']
  yield [
    head.snapshotVersion === 0 && head.compactedVersion === head.version,
    'a deleted document must be fully compacted',
  ]
  yield [snapshot === undefined && log.length === 0, 'a deleted document must not have a snapshot or log']
}

function* livingRules({ head, tombstone, snapshot, log }: StoredDocument): Iterable<Rule> {
  const { version, compactedVersion, snapshotVersion, incarnation } = head
  const base = tombstone?.version ?? 0
  yield [version > base && compactedVersion >= base, 'an incarnation must start after the previous one']
  yield [log.length === version - compactedVersion, 'the log length must match the head']
  for (const [i, entry] of log.entries()) {
    yield isOf(head, entry)
    yield [entry.version === compactedVersion + i + 1, 'log versions must be consecutive']
    yield [entry.incarnation === incarnation, 'the log must belong to the current incarnation']
  }
  yield [(snapshot?.version ?? 0) === snapshotVersion, 'the snapshot version must match the head']
  yield [snapshot === undefined || snapshot.incarnation === incarnation, 'the snapshot incarnation must match the head']
  const isCovered = snapshot === undefined ? compactedVersion === base : snapshotVersion >= compactedVersion
  yield [isCovered, 'a snapshot must cover the compacted log']
}

function isOf(head: DocumentHead, { key }: LogEntry): Rule {
  return [key.tenant === head.key.tenant && key.id === head.key.id, 'all entries must belong to the document']
}

/** The highest log position that can be imported. Leaves room for the positions of later writes. */
const POSITION_MAX = 2 ** 52

function* positionRules(document: StoredDocument): Iterable<Rule> {
  let last = 0
  for (const { position } of entriesOf(document)) {
    yield [Number.isInteger(position) && position > last, 'positions must be increasing integers']
    yield [position <= POSITION_MAX, 'positions must not exceed 2^52']
    last = position
  }
}

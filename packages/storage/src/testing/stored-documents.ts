/** Valid and invalid document fixtures for import tests. */
import type { DocumentKey, LogEntry, StoredDocument } from '@joinery/sync'
import { bytesOf, doc, docAt, snapshotOf } from './case.ts'

export function entry(version: number, position: number, more: Partial<LogEntry> = {}): LogEntry {
  const change = bytesOf(`change ${version}`)
  return { key: doc, version, position, incarnation: 'i1', change, attributes: `of ${version}`, ...more }
}

/** Returns a valid document with two changes, as a base for other fixtures. */
export function plain(key: DocumentKey = doc, positions: readonly [number, number] = [1, 2]): StoredDocument {
  const head = { key, version: 2, incarnation: 'i1', deleted: false, attributes: 'kind' }
  const log = [entry(1, positions[0], { key }), entry(2, positions[1], { key })]
  return { head: { ...head, snapshotVersion: 0, compactedVersion: 0 }, log }
}

const tombstone = entry(2, 2)
export const deletedOne: StoredDocument = {
  head: { ...plain().head, deleted: true, compactedVersion: 2 },
  tombstone,
  log: [],
}

/** Invalid documents that no sequence of commits and compactions could produce. */
export const impossible: Readonly<Record<string, StoredDocument>> = {
  'no version': { ...plain(), head: { ...plain().head, version: 0 }, log: [] },
  'a version that is no number': { ...plain(), head: { ...plain().head, version: Number.NaN } },
  'half a version': { ...plain(), head: { ...plain().head, version: 2.5 } },
  'a cut ahead of the last version': { ...plain(), head: { ...plain().head, compactedVersion: 3 }, log: [] },
  'a cut without a snapshot': { ...plain(), head: { ...plain().head, compactedVersion: 1 }, log: [entry(2, 2)] },
  'a log with a gap': { ...plain(), head: { ...plain().head, version: 3 }, log: [entry(1, 1), entry(3, 3)] },
  'a log too short': { ...plain(), log: [entry(1, 1)] },
  'a log too long': { ...plain(), log: [entry(1, 1), entry(2, 2), entry(3, 3)] },
  'positions that do not rise': plain(doc, [2, 2]),
  'a position before the first': plain(doc, [0, 1]),
  'half a position': plain(doc, [1, 1.5]),
  'an entry of another document': { ...plain(), log: [entry(1, 1), entry(2, 2, { key: docAt('other') })] },
  'an entry of another incarnation': { ...plain(), log: [entry(1, 1), entry(2, 2, { incarnation: 'i2' })] },
  'a snapshot that the head does not name': { ...plain(), snapshot: snapshotOf(1) },
  'a snapshot that is not there': { ...plain(), head: { ...plain().head, snapshotVersion: 1 } },
  'a snapshot of another incarnation': {
    ...plain(),
    head: { ...plain().head, snapshotVersion: 1 },
    snapshot: snapshotOf(1, 'i2'),
  },
  'a snapshot before the cut': {
    head: { ...plain().head, version: 3, snapshotVersion: 1, compactedVersion: 2 },
    snapshot: snapshotOf(1),
    log: [entry(3, 3)],
  },
  'a deleted document without a tombstone': { ...deletedOne, tombstone: undefined } as unknown as StoredDocument,
  'a deleted document with a log': { ...deletedOne, log: [entry(1, 1)] },
  'a tombstone of another version': { ...deletedOne, tombstone: entry(3, 3) },
  'a tombstone of another incarnation': { ...deletedOne, tombstone: entry(2, 2, { incarnation: 'i0' }) },
  'an incarnation that goes on after its end': {
    head: { ...plain().head, version: 3, compactedVersion: 2 },
    tombstone,
    log: [entry(3, 3)],
  },
  'an end that arrived after what follows it': {
    head: { ...plain().head, version: 3, compactedVersion: 2 },
    tombstone: entry(2, 7, { incarnation: 'i0' }),
    log: [entry(3, 3)],
  },
}

/** The thresholds that follow from the maximum weight of a document. */
import type { StoredDocument } from '@joinery/sync'
import { weightOf } from '../../documents/weight.ts'

export interface Size {
  /** The encoded length. */
  readonly bytes: number
  /** See `weightOf`. */
  readonly weight: number
}

export interface Bounds {
  readonly weightMax: number
  /** What a load may read. It exceeds `writable`, since grants and repairs are stored without a check. */
  readonly loadable: Size
  /** What a write may leave for a load to read. */
  readonly writable: Size
  /** The two bounds for a log with a recovery snapshot, which repeats most of the content before it. */
  readonly recovering: Pick<Bounds, 'loadable' | 'writable'>
  /** How much the changes after the snapshot of a full document may weigh. */
  readonly tailWeightMax: number
  /** A longer log is compacted to half this size. */
  readonly logBytesMax: number
  /** A heavier document is compacted without a second copy in memory. */
  readonly copyWeightMax: number
  /** Heavier documents are written one at a time, because a write keeps its document in memory. */
  readonly concurrentWeightMax: number
}

export const boundsOf = (max: number): Bounds => ({
  weightMax: max,
  loadable: { bytes: 1.5 * max, weight: 2.4 * max },
  writable: { bytes: 1.4 * max, weight: 2.3 * max },
  recovering: { loadable: { bytes: 2.1 * max, weight: 2.4 * max }, writable: { bytes: 2 * max, weight: 2.3 * max } },
  tailWeightMax: max / 5,
  logBytesMax: max / 3,
  copyWeightMax: max / 3,
  concurrentWeightMax: max / 48,
})

export const NO_SIZE: Size = { bytes: 0, weight: 0 }
export const plus = (a: Size, b: Size): Size => ({ bytes: a.bytes + b.bytes, weight: a.weight + b.weight })
export const exceeds = (size: Size, max: Size): boolean => size.bytes > max.bytes || size.weight > max.weight

export const sizeOf = (bytes: Uint8Array): Size => ({ bytes: bytes.length, weight: weightOf(bytes) })

/** The size of what a load reads: the snapshot and the changes after it. */
export function loadedSize({ head, snapshot, log }: StoredDocument): Size {
  const changes = log.filter(({ version }) => version > head.snapshotVersion).map(({ change }) => sizeOf(change))
  return changes.reduce(plus, snapshot === undefined ? NO_SIZE : sizeOf(snapshot.bytes))
}

/** Compares two key tables. Each side lists only the keys in ranges whose checksums differ. */
import { type Digest, isEqual, type KeyTable, RANGES, rangeOf } from './key-table.ts'
import { compareStamps, type Stamp } from './stamp.ts'

/** The state of a key at one site. */
export interface Row {
  readonly key: string
  readonly stamp: Stamp
  readonly digest: Digest
}

/** The writes that each side has to send to the other. */
export interface Differences {
  /** The keys for which this site has the newer write. */
  readonly ours: readonly Row[]
  readonly theirs: readonly Row[]
}

export function differingRanges(ours: Uint32Array, theirs: Uint32Array): ReadonlySet<number> {
  const ranges = new Set<number>()
  for (let i = 0; i < RANGES; i += 1) {
    if (ours[2 * i] !== theirs[2 * i] || ours[2 * i + 1] !== theirs[2 * i + 1]) ranges.add(i)
  }
  return ranges
}

export function rowsIn(table: KeyTable, ranges: ReadonlySet<number>): Row[] {
  if (ranges.size === 0) return []
  const rows: Row[] = []
  for (const key of table.keys()) {
    if (!ranges.has(rangeOf(key))) continue
    const known = table.get(key)
    if (known !== undefined) rows.push({ key, stamp: known.stamp, digest: known.digest })
  }
  return rows
}

/** Determines which side has the newer write for each key. Both lists must cover the same key ranges. */
export function differencesOf(ours: readonly Row[], theirs: readonly Row[]): Differences {
  const left = new Map(theirs.map((row) => [row.key, row]))
  const later: Row[] = []
  const earlier: Row[] = []
  for (const own of ours) {
    const other = left.get(own.key)
    left.delete(own.key)
    const order = other === undefined ? 1 : compareStamps(own.stamp, other.stamp)
    // If the stamps are equal but the values differ, both sites send their value and then pick the same winner.
    const isTied = other !== undefined && order === 0 && !isEqual(own.digest, other.digest)
    if (order > 0 || isTied) later.push(own)
    if (other !== undefined && (order < 0 || isTied)) earlier.push(other)
  }
  return { ours: later, theirs: [...earlier, ...left.values()] }
}

/** Returns the differences found by both comparisons. A difference seen only once was a write in transit. */
export function stillDiffering(first: Differences, second: Differences): Differences {
  const same = (rows: readonly Row[], others: readonly Row[]): Row[] => {
    const before = new Map(rows.map((row) => [row.key, row.digest]))
    return others.filter(({ key, digest }) => isEqual(digest, before.get(key) ?? []))
  }
  return { ours: same(first.ours, second.ours), theirs: same(first.theirs, second.theirs) }
}

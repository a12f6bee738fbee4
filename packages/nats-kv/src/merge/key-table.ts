/**
 * The state of every key, stored in typed arrays rather than objects to save memory. The table also keeps a checksum
 * per key range, so that two sites can find their differences by comparing a few thousand numbers.
 */
import type { Stamp } from './stamp.ts'

export interface Known {
  /** The revision in the bucket; 0 if the bucket has no entry for the key. */
  readonly revision: number
  readonly stamp: Stamp
  readonly deleted: boolean
  /** A hash of the key, stamp and value. */
  readonly digest: Digest
}

/** 64 bits, as two unsigned integers. */
export type Digest = readonly [low: number, high: number]

export function isEqual(a: Digest, b: Digest | readonly []): boolean {
  return a[0] === b[0] && a[1] === b[1]
}

export function isLarger(a: Digest, b: Digest): boolean {
  return a[1] === b[1] ? a[0] > b[0] : a[1] > b[1]
}

/** The number of hash ranges that keys are partitioned into. Must be the same at all sites. */
export const RANGES = 4_096

const ROWS_FIRST = 1_024

export class KeyTable {
  readonly #rows = new Map<string, number>()
  readonly #nodes: string[] = []
  readonly #nodeNumbers = new Map<string, number>()
  #revisions = new Float64Array(ROWS_FIRST)
  #times = new Float64Array(ROWS_FIRST)
  /** Per row: the node's index in `#nodes` shifted left by one, with the low bit set if the key was deleted. */
  #marks = new Uint32Array(ROWS_FIRST)
  #digests = new Uint32Array(2 * ROWS_FIRST)
  /** The sum of the key digests in each range, as two 32-bit halves. */
  readonly #sums = new Uint32Array(2 * RANGES)
  #live = 0
  #stored = 0

  /** The number of keys, including deleted ones. */
  get size(): number {
    return this.#rows.size
  }

  /** The number of keys that have a value. */
  get live(): number {
    return this.#live
  }

  /** The number of keys that have an entry in the bucket, including deletions. */
  get stored(): number {
    return this.#stored
  }

  get(key: string): Known | undefined {
    const row = this.#rows.get(key)
    if (row === undefined) return undefined
    const mark = this.#marks[row] as number
    return {
      revision: this.#revisions[row] as number,
      stamp: { ts: this.#times[row] as number, node: this.#nodes[mark >>> 1] as string },
      deleted: (mark & 1) === 1,
      digest: this.#digestAt(row),
    }
  }

  revisionOf(key: string): number | undefined {
    const row = this.#rows.get(key)
    return row === undefined ? undefined : this.#revisions[row]
  }

  set(key: string, { revision, stamp, deleted, digest }: Known): void {
    const row = this.#rows.get(key) ?? this.#add(key)
    this.#count(key, row, -1)
    this.#revisions[row] = revision
    this.#times[row] = stamp.ts
    this.#marks[row] = 2 * this.#numberOf(stamp.node) + (deleted ? 1 : 0)
    this.#digests[2 * row] = digest[0]
    this.#digests[2 * row + 1] = digest[1]
    this.#count(key, row, 1)
  }

  keys(): MapIterator<string> {
    return this.#rows.keys()
  }

  /** Returns a two-number checksum per range. Ranges with equal keys, stamps and values have equal checksums. */
  sums(): Uint32Array {
    return this.#sums.slice()
  }

  /** Combines the range checksums into one digest of the whole table. */
  total(): string {
    let [low, high] = [0, 0]
    for (let i = 0; i < RANGES; i += 1) {
      low = Math.imul(low, 31) + (this.#sums[2 * i] as number)
      high = Math.imul(high, 37) + (this.#sums[2 * i + 1] as number)
    }
    return `${(low >>> 0).toString(16)}${(high >>> 0).toString(16).padStart(8, '0')}`
  }

  #digestAt(row: number): Digest {
    return [this.#digests[2 * row] as number, this.#digests[2 * row + 1] as number]
  }

  #add(key: string): number {
    const row = this.#rows.size
    if (row === this.#revisions.length) this.#grow()
    this.#rows.set(key, row)
    // Mark the new row as deleted, so that the first `set` does not decrement the live key count.
    this.#marks[row] = 1
    return row
  }

  #count(key: string, row: number, sign: 1 | -1): void {
    const range = 2 * rangeOf(key)
    this.#sums[range] = (this.#sums[range] as number) + sign * (this.#digests[2 * row] as number)
    this.#sums[range + 1] = (this.#sums[range + 1] as number) + sign * (this.#digests[2 * row + 1] as number)
    if (((this.#marks[row] as number) & 1) === 0) this.#live += sign
    if (this.#revisions[row] !== 0) this.#stored += sign
  }

  #numberOf(node: string): number {
    const known = this.#nodeNumbers.get(node)
    if (known !== undefined) return known
    const number = this.#nodes.length
    this.#nodes.push(node)
    this.#nodeNumbers.set(node, number)
    return number
  }

  #grow(): void {
    const rows = 2 * this.#revisions.length
    this.#revisions = copied(this.#revisions, new Float64Array(rows))
    this.#times = copied(this.#times, new Float64Array(rows))
    this.#marks = copied(this.#marks, new Uint32Array(rows))
    this.#digests = copied(this.#digests, new Uint32Array(2 * rows))
  }
}

function copied<Column extends Float64Array | Uint32Array>(from: Column, to: Column): Column {
  to.set(from)
  return to
}

/** Returns a key's range: the XOR-folded FNV-1a (Fowler, Noll, Vo) hash of its UTF-16 code units. */
export function rangeOf(key: string): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < key.length; i += 1) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193)
  return (hash ^ (hash >>> 15)) & (RANGES - 1)
}

import type { BucketEntry } from '../../src/merge/ports.ts'
import { compareStamps, type Stamp } from '../../src/merge/stamp.ts'

/** The writes of users at all sites, by number: which were seen and replaced, and which stamps they have. */
export class Writes {
  readonly #replaced = new Set<number>()
  readonly #purged = new Set<number>()
  readonly #stamps = new Map<string, number>()
  #count = 0

  add(seen: number | undefined): number {
    if (seen !== undefined) this.#replaced.add(seen)
    this.#count += 1
    return this.#count
  }

  isReplaced(write: number): boolean {
    return this.#replaced.has(write)
  }

  purge(write: number): void {
    this.#purged.add(write)
  }

  isPurged(write: number): boolean {
    return this.#purged.has(write)
  }

  stamp({ ts, node }: Stamp, write: number): void {
    this.#stamps.set(`${ts} ${node}`, write)
  }

  under({ ts, node }: Stamp): number {
    return this.#stamps.get(`${ts} ${node}`) as number
  }
}

/** An entry with the write of the user that created it. */
interface Stored extends BucketEntry {
  readonly write: number
}

/** A simulated NATS bucket: the entries of each key, ascending revisions, and notifications for watchers. */
export class SimBucket {
  readonly #writes: Writes
  /** The entries that have not been erased, oldest first. */
  #kept: Stored[] = []
  /** All revisions. */
  readonly #history: number[] = [0]
  watcher: (entry: BucketEntry) => void = () => {}

  constructor(writes: Writes) {
    this.#writes = writes
  }

  /** A write of a user. */
  put(key: string, value: Uint8Array | undefined): void {
    this.#store({ key, value, stamp: undefined }, this.#writes.add(this.last(key)?.write))
  }

  /** A purge by a user. */
  purge(key: string): void {
    for (const entry of this.#kept) if (entry.key === key) this.#writes.purge(entry.write)
    this.#store({ key, value: undefined, purges: true, stamp: undefined }, this.#writes.add(this.last(key)?.write))
  }

  /** A write of a replica. */
  compareAndSet(entry: Omit<BucketEntry, 'revision'>, expected: number): number | undefined {
    const last = this.last(entry.key)
    if ((last?.revision ?? 0) !== expected) return undefined
    const stamp = entry.stamp as Stamp
    if (last?.stamp !== undefined && compareStamps(last.stamp, stamp) >= 0) throw new Error('written again or back')
    return this.#store(entry, this.#writes.under(stamp))
  }

  last(key: string): Stored | undefined {
    return this.#kept.findLast((entry) => entry.key === key)
  }

  next(key: string, after: number): Stored | undefined {
    return this.#kept.find((entry) => entry.key === key && entry.revision > after)
  }

  erase(key: string, through: number): void {
    this.#kept = this.#kept.filter((entry) => entry.key !== key || entry.revision > through)
  }

  /** The last entry of each key. */
  entries(): readonly Stored[] {
    return [...new Map(this.#kept.map((entry) => [entry.key, entry])).values()]
  }

  history(): readonly Stored[] {
    return this.#kept
  }

  writeAt(revision: number): number {
    return this.#history[revision] as number
  }

  #store(entry: Omit<BucketEntry, 'revision'>, write: number): number {
    const stored = { ...entry, revision: this.#history.length, write }
    this.#history.push(write)
    if (entry.purges) this.erase(entry.key, stored.revision)
    this.#kept.push(stored)
    this.watcher(stored)
    return stored.revision
  }
}

/**
 * The replica of a bucket at one site. It stamps and publishes local writes; a remote write wins if its stamp is
 * larger. Each key is thus a last-writer-wins register (Johnson, Thomas, RFC 677, 1975) with Lamport times.
 *
 * Users can write to the bucket at any time, so the replica uses compare-and-set and never overwrites an unseen entry.
 * Its state can be rebuilt from the bucket, the stored stamps and the log, so it can stop at any moment.
 */
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import type { BlockClock } from './block-clock.ts'
import { type Digest, isEqual, isLarger, KeyTable, type Known } from './key-table.ts'
import type { Bucket, BucketEntry, Meta, MetaStore, Operation, OperationLog } from './ports.ts'
import { followsPurge, purgeHistory } from './purges.ts'
import { compareStamps, type Stamp } from './stamp.ts'

/** A write that lost to a concurrent write. */
export interface Override {
  readonly key: string
  readonly lost: Stamp
  readonly won: Stamp
}

export interface ReplicaOptions {
  /** The unique name of this site. */
  readonly node: string
  readonly clock: BlockClock
  readonly bucket: Bucket
  readonly log: OperationLog
  readonly metas: MetaStore
  /** A 64-bit hash of key, stamp and value. */
  readonly digest: (entry: Pick<BucketEntry, 'key' | 'value'>, stamp: Stamp) => Digest
  readonly onOverride?: (override: Override) => void
}

/**
 * The result of a remote operation. `applied`: written to the bucket. `known`: already present. `beaten`: lost to a
 * larger stamp. `settled`: tied with a different write, so the winner was republished with a new stamp.
 */
export type Outcome = 'applied' | 'known' | 'beaten' | 'settled'

/** How an entry was read: as the `next` write to the bucket, or as the `last` of its key, which may skip others. */
export type Reading = 'next' | 'last'

/** The last known revision of a bucket, and the NATS server time at which it was recorded. */
export interface Past {
  readonly revision: number
  readonly rememberedMs: number
}

/** The `Past` to use for a recreated bucket, none of whose entries are known. */
export const ANOTHER_BUCKET: Past = { revision: Number.POSITIVE_INFINITY, rememberedMs: Number.POSITIVE_INFINITY }

export class Replica {
  /** Set while the existing entries are being read at startup. */
  #past: Past | undefined
  #hasLostEntries = false
  /** The highest revision among the entries that were already known before startup. */
  #lastOld = 0
  /** When each third-party stamp was stored, by key. A key is removed once its bucket entry has been read. */
  readonly #adopted = new Map<string, number>()
  readonly table: KeyTable = new KeyTable()
  readonly #options: ReplicaOptions
  readonly #mutex = new KeyedMutex()

  constructor(options: ReplicaOptions) {
    this.#options = options
  }

  /** Restores the stored state of a key, before its entry is read. */
  remember(key: string, { revision, stamp, deleted }: Meta): void {
    this.#options.clock.observe(stamp.ts)
    this.table.set(key, { revision, stamp, deleted, digest: UNKNOWN })
  }

  /**
   * Restores a third-party stamp, which has no revision. It is ignored if the key's entry was written later.
   *
   * @param stampedMs the NATS server time at which the stamp was stored
   */
  adopt(key: string, { stamp, deleted }: Omit<Meta, 'revision'>, stampedMs: number): void {
    const known = this.table.get(key)
    if (known !== undefined && compareStamps(stamp, known.stamp) <= 0) return
    this.remember(key, { stamp, deleted, revision: 0 })
    this.#adopted.set(key, stampedMs)
  }

  /**
   * Sets the last known state of the bucket. A bucket that lost its latest writes or was restored from a backup reuses
   * revisions, so only the write time distinguishes new entries from known ones.
   */
  resume(past: Past): void {
    this.#past = past
  }

  /**
   * Call after all existing entries have been read. Returns the arguments with which to `check` the missing values.
   *
   * @param last the bucket's last revision at startup
   */
  resumed(last: number): { readonly missing: readonly string[]; readonly intact: number } {
    const isWhole = !this.#hasLostEntries && (this.#past?.revision ?? 0) <= last
    this.#past = undefined
    const missing: string[] = []
    for (const key of this.table.keys()) {
      const { stamp, deleted, digest } = this.table.get(key) as Known
      if (!isEqual(digest, UNKNOWN)) continue
      if (!deleted) missing.push(key)
      else if (isWhole) this.#know({ key, value: undefined, revision: 0 }, stamp)
      // Clear the stored revision too, so that a new entry which reuses it cannot match the tombstone.
      else this.#learn({ key, value: undefined, revision: 0 }, stamp)
    }
    return { missing, intact: isWhole ? this.#lastOld : 0 }
  }

  /**
   * Uses the log to recover a stamp that was not stored before shutdown. An entry can have two stamps: one published
   * just before shutdown and one after the restart. The later stamp wins, as it does at the other sites.
   */
  recall(key: string, meta: Meta): void {
    const known = this.table.get(key)
    const isLater =
      known === undefined ||
      meta.revision > known.revision ||
      (meta.revision === known.revision && compareStamps(meta.stamp, known.stamp) > 0)
    if (!isLater) return
    this.remember(key, meta)
    this.#options.metas.set(key, meta)
  }

  /**
   * Looks up a key. If its value has vanished, it was removed on purpose or lost with the bucket's latest writes.
   *
   * @param intact the revision below which the bucket has lost nothing, so that a vanished value counts as deleted
   */
  check(key: string, intact: number): Promise<void> {
    return this.#mutex.run(key, async () => {
      const last = await this.#lookUp(key)
      const known = this.table.get(key)
      if (last !== undefined || known === undefined) return
      if (known.deleted) this.table.set(key, { ...known, revision: 0 })
      else if (known.revision > 0 && known.revision < intact) {
        // Like a user's deletion, this entry has no stamp, so it is published even after a crash.
        await this.#options.bucket.write({ key, value: undefined, stamp: undefined }, 0)
        await this.#lookUp(key)
      } else {
        // With the lowest stamp, any other site can restore the value.
        this.table.set(key, { revision: 0, stamp: { ts: 0, node: '' }, deleted: true, digest: UNKNOWN })
        this.#options.metas.set(key, undefined)
      }
    })
  }

  /** Processes a bucket entry. User writes are stamped and published. */
  entry(entry: BucketEntry, reading: Reading = 'next'): Promise<void> {
    return this.#mutex.run(entry.key, () => this.#takeEntry(entry, reading))
  }

  /** Applies an operation from another site. Resolves once the bucket is up to date. */
  operation(operation: Operation): Promise<Outcome> {
    this.#options.clock.observe(operation.stamp.ts)
    return this.#mutex.run(operation.key, () => this.#takeOperation(operation))
  }

  /** Publishes the current entry of a key again, with the same stamp. */
  repeat(key: string): Promise<void> {
    return this.read(key, (operation, revision) => this.#options.log.publish(operation, revision))
  }

  /** Passes the current entry of a key to `publish`, unless it has vanished from the bucket. */
  read(key: string, publish: OperationLog['publish']): Promise<void> {
    return this.#mutex.run(key, async () => {
      const entry = await this.#lookUp(key)
      const known = this.table.get(key)
      if (known === undefined || hasVanished(entry, known)) return
      const { stamp, revision } = known
      await publish({ key, value: entry?.value, purges: entry?.purges, stamp, replaces: undefined }, revision)
    })
  }

  async #takeEntry(entry: BucketEntry, reading: Reading): Promise<void> {
    const remembered = this.table.get(entry.key)
    const known = this.#isReused(entry, remembered) ? undefined : remembered
    if (known !== undefined && entry.revision <= known.revision) {
      // Compute the digest now, because the stored state does not include it.
      if (entry.revision === known.revision && isEqual(known.digest, UNKNOWN)) this.#know(entry, known.stamp)
      else if (entry.revision < known.revision && this.#past !== undefined) this.#revert(entry)
      return
    }
    const stampedMs = this.#adopted.get(entry.key) ?? Number.NEGATIVE_INFINITY
    this.#adopted.delete(entry.key)
    const isStamped = (entry.writtenMs ?? 0) <= stampedMs && (entry.value === undefined) === known?.deleted
    if (isStamped) this.#learn(entry, known.stamp)
    else if (entry.stamp === undefined) await this.#stamp(entry, known, reading)
    else {
      this.#options.clock.observe(entry.stamp.ts)
      this.#learn(entry, entry.stamp)
    }
  }

  /**
   * Returns whether the entry reuses the revision of an entry that the bucket has lost. An entry that matches its key's
   * stored revision is assumed to be the original, regardless of its time.
   */
  #isReused({ revision, writtenMs = 0 }: BucketEntry, known: Known | undefined): boolean {
    if (this.#past === undefined || revision > this.#past.revision) return false
    const isOld = revision === known?.revision || writtenMs <= this.#past.rememberedMs
    if (isOld) this.#lastOld = Math.max(this.#lastOld, revision)
    else this.#hasLostEntries = true
    return !isOld
  }

  /** Reverts to an older entry because the bucket lost the newer one. An unstamped entry loses to any remote write. */
  #revert(entry: BucketEntry): void {
    this.#hasLostEntries = true
    this.#learn(entry, entry.stamp ?? { ts: 0, node: this.#options.node })
  }

  async #stamp(entry: BucketEntry, known: Known | undefined, reading: Reading): Promise<void> {
    const { node, clock, bucket, log } = this.#options
    // At the very first start, nothing has been replicated that a purge could erase.
    const mayHaveSkipped = reading === 'last' && this.#past?.revision !== 0
    const purges = entry.purges || (mayHaveSkipped && (await followsPurge(bucket, entry, known?.revision ?? 0)))
    const stamp = { ts: await clock.tick(), node }
    const { key, value, revision } = entry
    await log.publish({ key, value, purges, stamp, replaces: known?.stamp }, revision)
    this.#learn(entry, stamp)
  }

  async #takeOperation(operation: Operation): Promise<Outcome> {
    const { key, value, purges, stamp } = operation
    for (let isAbsent = false; ;) {
      const known = this.table.get(key)
      const order = known === undefined ? 1 : compareStamps(stamp, known.stamp)
      if (known !== undefined && order <= 0) return await this.#keep(operation, known, order)
      await this.#options.clock.secure(stamp.ts)
      const expected: number = isAbsent ? 0 : (known?.revision ?? 0)
      const revision = await this.#options.bucket.write({ key, value, purges, stamp }, expected)
      if (revision === undefined) {
        isAbsent = (await this.#lookUp(key)) === undefined
        continue
      }
      this.#learn({ key, value, revision }, stamp)
      if (known !== undefined && !hasSeen(operation, known.stamp)) this.#reportOverride(key, known.stamp, stamp)
      return 'applied'
    }
  }

  async #keep(operation: Operation, known: Known, order: number): Promise<Outcome> {
    const { key, stamp } = operation
    const isOwn = stamp.node === this.#options.node
    if (operation.purges && !isOwn) await purgeHistory(this.#options.bucket, operation, known.revision)
    if (order < 0) {
      if (known.stamp.node !== stamp.node) this.#reportOverride(key, stamp, known.stamp)
      return 'beaten'
    }
    // Skip this site's own operations, which the log also delivers.
    if (isOwn) return 'known'
    const digest = this.#options.digest(operation, stamp)
    const same = isEqual(digest, known.digest) || isEqual(UNKNOWN, known.digest)
    return same ? 'known' : await this.#settle(operation, known, digest)
  }

  /**
   * Resolves two different writes with the same stamp, which only a cloned site or a third-party program can cause. The
   * larger digest wins at every site and is republished with a new stamp, so programs without digests accept it.
   */
  async #settle({ key, value, stamp }: Operation, known: Known, digest: Digest): Promise<Outcome> {
    const { node, clock, log } = this.#options
    const own = await this.#lookUp(key)
    // A newer write has replaced the entry, so the tie no longer matters.
    if (own !== undefined && own.revision !== known.revision) return 'beaten'
    const winner = isLarger(digest, known.digest) || hasVanished(own, known) ? value : own?.value
    // This site applies the winner when it reads the operation back from the log.
    await log.publish({ key, value: winner, stamp: { ts: await clock.tick(), node }, replaces: stamp }, known.revision)
    return 'settled'
  }

  /** Reads the current entry of a key from the bucket. */
  async #lookUp(key: string): Promise<BucketEntry | undefined> {
    const last = await this.#options.bucket.last(key)
    if (last === undefined) return undefined
    if (this.#past === undefined && last.revision < (this.table.revisionOf(key) ?? 0)) this.#revert(last)
    else await this.#takeEntry(last, 'last')
    return last
  }

  #learn(entry: Omit<BucketEntry, 'stamp'>, stamp: Stamp): void {
    this.#know(entry, stamp)
    this.#options.metas.set(entry.key, { stamp, deleted: entry.value === undefined, revision: entry.revision })
  }

  #know(entry: Omit<BucketEntry, 'stamp'>, stamp: Stamp): void {
    const { key, value, revision } = entry
    this.table.set(key, { revision, stamp, deleted: value === undefined, digest: this.#options.digest(entry, stamp) })
  }

  #reportOverride(key: string, lost: Stamp, won: Stamp): void {
    this.#options.onOverride?.({ key, lost, won })
  }
}

/** The digest of a key whose value is not known: its entry has not been read, or was purged. */
const UNKNOWN: Digest = [0, 0]

/** Whether an entry was removed without leaving a marker, as by a purge of the stream. `check` deals with that. */
function hasVanished(entry: BucketEntry | undefined, known: Known): boolean {
  return entry === undefined && (!known.deleted || isEqual(known.digest, UNKNOWN))
}

/** Whether the author of an operation had seen the write with this stamp. */
function hasSeen({ stamp, replaces }: Operation, known: Stamp): boolean {
  return stamp.node === known.node || (replaces !== undefined && compareStamps(replaces, known) === 0)
}

/**
 * Compacts old history into snapshots, in the background and one document at a time. Acknowledged changes do not depend on it.
 */

import type { DocumentHead, DocumentKey, Store, StoredSnapshot } from '@joinery/sync'
import { rememberedLog } from '../compaction/remembered-log.ts'
import { SnapshotThread } from '../compaction/snapshot-thread.ts'
import { documentAttributes } from './attributes.ts'
import { labelOf, nameOf } from './document-name.ts'
import type { Cut, KeptVersions } from './kept-versions.ts'
import type { ServiceLimits } from './limits.ts'
import { isConflict } from './other-servers.ts'

export interface CompactorOptions {
  readonly store: Store
  readonly limits: ServiceLimits
  readonly nowMs: () => number
  /** Whether something follows the log of a tenant, and may be behind. */
  readonly hasLogReaders?: ((tenant: string) => boolean) | undefined
  readonly keptVersions?: Pick<KeptVersions, 'beforeCut'> | undefined
  /** The store has a new snapshot of a document, and its log begins after a version. */
  readonly onDone: (key: DocumentKey, snapshot: StoredSnapshot, keepAfter: number) => void
  readonly onFailed: () => void
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
}

/** A log that exceeds its length this many times is compacted without delay. */
const LONG = 50

/** A document that took long to compact is left alone for so many times as long. */
const REST = 20

/** If all history is kept, snapshots are made about this many versions behind the latest, so that loading need not replay everything. */
const SNAPSHOT_BEHIND = 1000

/** Each attempt loses only to a write or a compaction that succeeded. */
const FOLD_ATTEMPTS_MAX = 5

/** Versions that stay in the log. */
type Kept = number | 'all'

/** Why a document is compacted; neither if an operator asked for it. */
interface Cause {
  readonly isBackground?: boolean
  readonly erased?: string
}

export class Compactor {
  readonly #options: CompactorOptions
  readonly #thread: SnapshotThread
  /** When documents may be compacted again, for those that were compacted lately. */
  readonly #dueMs = new Map<string, number>()
  /** Long histories that were compacted too recently. */
  readonly #putOff = new Map<string, DocumentHead>()
  /** Documents that wait to be compacted, with everything written until then. */
  readonly #queued = new Set<string>()
  #queue: Promise<void> = Promise.resolve()
  #waiting = 0

  /** Documents that wait to be compacted, or are being. */
  get waiting(): number {
    return this.#waiting
  }

  constructor(options: CompactorOptions) {
    this.#options = options
    this.#thread = new SnapshotThread(options.onWarning)
  }

  get #keepsAll(): boolean {
    return this.#options.limits.historyVersionsMin === Number.POSITIVE_INFINITY
  }

  /** Readers of the tenant's log need the last version, or they would miss that the document has changed. */
  #keptVersions({ tenant }: DocumentKey): number {
    const { limits, hasLogReaders } = this.#options
    return limits.historyVersionsMin === 0 && hasLogReaders?.(tenant) ? 1 : limits.historyVersionsMin
  }

  /** Compacts a document in the background if its history is long enough. */
  consider(head: DocumentHead): void {
    const { key } = head
    const kept = this.#keepsAll ? SNAPSHOT_BEHIND : this.#keptVersions(key)
    const length = head.version - (this.#keepsAll ? Math.max(beginOf(head), head.snapshotVersion) : beginOf(head))
    if (length < 2 * kept) return
    const name = nameOf(key)
    if (this.#queued.has(name)) return
    const dueMs = this.#dueMs.get(name)
    if (dueMs !== undefined && this.#options.nowMs() < dueMs && length < LONG * kept) this.#putOff.set(name, head)
    else void this.#foldBeside(name, key)
  }

  #foldBeside(name: string, key: DocumentKey): Promise<unknown> {
    this.#putOff.delete(name)
    this.#queued.add(name)
    const { nowMs, limits } = this.#options
    return this.#inLine(async () => {
      this.#queued.delete(name)
      const begunMs = nowMs()
      const soonestMs = begunMs + limits.compactionMsMin
      this.#rest(name, soonestMs)
      const isFolded = await this.#foldNow(key, this.#keepsAll ? 'all' : this.#keptVersions(key), {
        isBackground: true,
      })
      const endedMs = nowMs()
      this.#rest(name, Math.max(soonestMs, endedMs + REST * (endedMs - begunMs)))
      return isFolded
    }).catch((cause) => this.#failed(key, cause))
  }

  /** Leaves a document alone until a time, and forgets others that are due. */
  #rest(name: string, untilMs: number): void {
    const nowMs = this.#options.nowMs()
    for (const [other, dueMs] of this.#dueMs) if (dueMs <= nowMs) this.#dueMs.delete(other)
    this.#dueMs.set(name, untilMs)
  }

  /**
   * Compacts the history of a document now, except for its last versions. Resolves to whether there was anything to compact. Throws errors of the store.
   */
  fold(key: DocumentKey, kept: number): Promise<boolean> {
    return this.#inLine(() => this.#foldNow(key, kept))
  }

  /** Compacts the whole history of a document, without the name of somebody who wrote in it. */
  forget(key: DocumentKey, subject: string): Promise<boolean> {
    return this.#inLine(() => this.#foldNow(key, 0, { erased: subject }))
  }

  /** Runs tasks one after the other, even if one fails. */
  #inLine(task: () => Promise<boolean>): Promise<boolean> {
    this.#waiting += 1
    const folding = this.#queue.then(task).finally(() => {
      this.#waiting -= 1
    })
    this.#queue = folding.then(
      () => {},
      () => {
        // The caller gets the error from `folding`.
      },
    )
    return folding
  }

  async #foldNow(key: DocumentKey, kept: Kept, cause: Cause = {}): Promise<boolean> {
    for (let attempt = 1; ; attempt += 1) {
      const head = await this.#options.store.head(key)
      if (head === undefined || head.deleted) return false
      try {
        return await this.#fold(head, kept, cause)
      } catch (error) {
        if (!isConflict(error) || attempt === FOLD_ATTEMPTS_MAX) throw error
      }
    }
  }

  /** Compacts postponed documents that are due, because there may be no further write to trigger it. */
  sweep(): void {
    for (const head of [...this.#putOff.values()]) this.consider(head)
  }

  /**
   * Compacts postponed documents while there is time, so that the next start has less to read. Resolves when no compaction is in progress.
   */
  async finish(): Promise<void> {
    const { nowMs, limits } = this.#options
    const until = nowMs() + limits.lastFoldsMsMax
    await this.#queue
    for (const [name, head] of [...this.#putOff]) {
      if (nowMs() >= until) break
      await this.#foldBeside(name, head.key)
    }
    await this.#thread.stop()
  }

  async #fold(head: DocumentHead, kept: Kept, { isBackground, erased }: Cause): Promise<boolean> {
    const { store, keptVersions, onDone } = this.#options
    const { key } = head
    const version = head.version - (kept === 'all' ? SNAPSHOT_BEHIND : kept)
    const isDone = version <= Math.max(beginOf(head), kept === 'all' ? head.snapshotVersion : 0)
    // The snapshot may have the name, also where nothing else is left to compact.
    if (isDone && erased === undefined) return false
    const stored = await store.snapshot(key)
    const log = rememberedLog(store, version)
    const snapshotAt: Cut['snapshotAt'] = (at, earlier) =>
      this.#thread.build({ head, stored: earlier ?? stored, version: at, erased }, log)
    // A newer snapshot stays. There is one if all history was kept until now.
    const snapshot = version < head.snapshotVersion ? stored : await snapshotAt(version, undefined)
    if (snapshot === undefined) return false
    const keepAfter = kept === 'all' ? head.compactedVersion : version
    if (kept !== 'all') {
      const isAutomatic = isBackground === true && kept > 0
      await keptVersions?.beforeCut({ head, keepAfter, snapshot, isAutomatic, log, snapshotAt })
    }
    await store.compact(key, snapshot, keepAfter)
    onDone(key, snapshot, keepAfter)
    return true
  }

  #failed(key: DocumentKey, cause: unknown): void {
    // The document was deleted, or another server was faster.
    if (isConflict(cause)) return
    const { onFailed, onWarning } = this.#options
    onFailed()
    onWarning?.(`the history of ${labelOf(key)} could not be compacted`, cause)
  }
}

/** The version before the first entry of the log. */
function beginOf(head: DocumentHead): number {
  return Math.max(head.compactedVersion, documentAttributes(head).base)
}

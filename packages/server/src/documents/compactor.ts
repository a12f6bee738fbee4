/** Compacts old history into snapshots in the background. Durability does not depend on compaction. */

import type { DocumentHead, DocumentKey, LogEntry, Store, StoredSnapshot } from '@joinery/sync'
import { type Pacing, type Pause, pacedLog } from '../compaction/pacing.ts'
import { CompactionQueue } from '../compaction/queue.ts'
import { rememberedLog } from '../compaction/remembered-log.ts'
import { inputBytes, type SnapshotBuilder, snapshotAt } from '../compaction/snapshot-at.ts'
import { beginOf } from './attributes.ts'
import { labelOf, nameOf } from './document-name.ts'
import { holdsOf } from './holds.ts'
import type { Cut, KeptVersions } from './kept-versions.ts'
import { compactionPageEntriesMax, type ServiceLimits } from './limits.ts'
import type { MakeRoom } from './loaded-document.ts'
import { isConflict } from './other-servers.ts'

export interface CompactorOptions {
  readonly store: Store
  readonly limits: ServiceLimits
  readonly nowMs: () => number
  readonly snapshotBuilder?: SnapshotBuilder | undefined
  readonly pacing?: Pacing
  /** Returns whether a tenant's log has consumers that may be lagging. */
  readonly hasLogReaders?: ((tenant: string) => boolean) | undefined
  /** Returns whether a feature takes over the routine compaction of a document. */
  readonly isExempt?: (key: DocumentKey) => boolean | undefined
  readonly makeRoom?: MakeRoom
  readonly keptVersions?: Pick<KeptVersions, 'beforeCut'> | undefined
  /** Called after a new snapshot has been stored and the log has been truncated up to `keepAfter`. */
  readonly onDone: (key: DocumentKey, snapshot: StoredSnapshot, keepAfter: number) => void
  readonly onFailed: () => void
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
}

/** A log that reaches this multiple of the retained length is compacted immediately. No hold reaches further back. */
const LONG = 50

/** A log that reaches this multiple of the retained length is compacted without giving priority to edits. */
const URGENT = 8

/** After a compaction, the document rests for this multiple of its duration, not counting its pauses. */
const REST = 20

/** If all history is kept, snapshots are still taken this many versions behind the head, to speed up loading. */
const SNAPSHOT_BEHIND = 1000

/** Maximum attempts per compaction. An attempt conflicts only when a concurrent write or compaction succeeded. */
const FOLD_ATTEMPTS_MAX = 5

/** Only compactions with at most this much input may overlap with the next compaction. This bounds memory use. */
const OVERLAP_BYTES_MAX = 1_048_576

/** The number of versions to keep in the log. */
type Kept = number | 'all'

interface Rest {
  /** The earliest time of the next compaction. */
  readonly dueMs: number
  /** What the last compaction kept, including holds. Remembered, so that a commit need not read them. */
  readonly kept: Kept
}

/** The reason for a compaction. All fields are absent if an operator requested it. */
interface Cause {
  readonly isBackground?: boolean
  /** Whether the log has too many bytes or is too old, regardless of its number of versions. */
  readonly isOversized?: boolean
  readonly allowOverlap?: () => void
  /** Gives edits priority. Only a routine compaction has it. */
  readonly pause?: Pause
}

export class Compactor {
  readonly #options: CompactorOptions
  readonly #builder: SnapshotBuilder
  /** The documents that were compacted recently. */
  readonly #rests = new Map<string, Rest>()
  /** Documents whose compaction is postponed because the previous one was too recent. */
  readonly #putOff = new Map<string, DocumentHead>()
  /** Documents queued for compaction. One entry covers all writes made before the compaction starts. */
  readonly #queued = new Set<string>()
  readonly #queue = new CompactionQueue()
  /** Set at shutdown. Background compactions that have not started by this time are skipped. */
  #deadlineMs = Number.POSITIVE_INFINITY

  /** The number of queued and running compactions. */
  get waiting(): number {
    return this.#queue.size
  }

  constructor(options: CompactorOptions) {
    this.#options = options
    this.#builder = options.snapshotBuilder ?? { build: snapshotAt }
  }

  get #keepsAll(): boolean {
    return this.#options.limits.historyVersionsMin === Number.POSITIVE_INFINITY
  }

  /** Returns how many versions to keep without holds. Log consumers need one to notice that the document changed. */
  #keptVersions(head: DocumentHead): Kept {
    const { limits, hasLogReaders } = this.#options
    if (this.#keepsAll) return 'all'
    return limits.historyVersionsMin === 0 && hasLogReaders?.(head.key.tenant) ? 1 : limits.historyVersionsMin
  }

  /** Extends `kept` to the oldest held version among the last `reach` versions. */
  async #withHeld(head: DocumentHead, kept: number, reach: number): Promise<number> {
    const holds = await holdsOf(this.#options.store, head, this.#options.nowMs())
    return Math.max(kept, ...holds.map(({ version }) => head.version - version).filter((behind) => behind <= reach))
  }

  /**
   * Compacts a document in the background if its history is long enough.
   * @param logBytes the size of the changes after the snapshot, all of which a load reads.
   */
  consider(head: DocumentHead, logBytes = 0): void {
    const { key } = head
    if (logBytes > this.#options.limits.documentBytesMax) this.#halve(head)
    if (!hasReached(head, 2, this.#keptVersions(head)) || this.#options.isExempt?.(key)) return
    const name = nameOf(key)
    if (this.#queued.has(name)) return
    const rest = this.#rests.get(name)
    if (rest && this.#options.nowMs() < rest.dueMs && !hasReached(head, LONG, rest.kept)) this.#putOff.set(name, head)
    else void this.#foldBeside(name, head)
  }

  /** Compacts the older half of a log that has few versions but many bytes, as when a large value is overwritten. */
  #halve(head: DocumentHead): void {
    const { key } = head
    const name = nameOf(key)
    if (this.#keepsAll || this.#queued.has(name) || this.#options.isExempt?.(key)) return
    this.#queued.add(name)
    void this.shorten(key, Math.ceil((head.version - beginOf(head)) / 2))
      .catch((cause) => this.#failed(key, cause))
      .finally(() => this.#queued.delete(name))
  }

  #foldBeside(name: string, found: DocumentHead): Promise<unknown> {
    const { key } = found
    this.#putOff.delete(name)
    this.#queued.add(name)
    const { nowMs, limits, pacing } = this.#options
    let pausedMs = 0
    const pause = async (): Promise<void> => {
      const fromMs = nowMs()
      await pacing?.pause()
      pausedMs += nowMs() - fromMs
    }
    const task = async (allowOverlap: () => void): Promise<void> => {
      this.#queued.delete(name)
      const begunMs = nowMs()
      if (begunMs > this.#deadlineMs) return
      const soonestMs = begunMs + limits.compactionMsMin
      const usual = this.#keptVersions(found)
      let kept = usual
      this.#rest(name, { dueMs: soonestMs, kept })
      const keptOf = async (head: DocumentHead): Promise<Kept> => {
        if (usual !== 'all') kept = await this.#withHeld(head, usual, LONG * usual)
        return kept
      }
      await this.#foldNow(key, keptOf, { isBackground: true, allowOverlap, pause })
      const endedMs = nowMs()
      this.#rest(name, { dueMs: Math.max(soonestMs, endedMs + REST * (endedMs - begunMs - pausedMs)), kept })
    }
    return this.#queue.run(name, task).catch((cause) => this.#failed(key, cause))
  }

  /** Postpones a document's next compaction, and drops expired postponements. */
  #rest(name: string, rest: Rest): void {
    const nowMs = this.#options.nowMs()
    for (const [other, { dueMs }] of this.#rests) if (dueMs <= nowMs) this.#rests.delete(other)
    this.#rests.set(name, rest)
  }

  /**
   * Compacts all but the last `kept` versions of a document. Resolves to whether there was anything to compact. Store
   * errors are propagated.
   */
  fold(key: DocumentKey, kept: number, holds: 'keep' | 'break'): Promise<boolean> {
    const keptOf = (head: DocumentHead) => (holds === 'keep' ? this.#withHeld(head, kept, head.version) : kept)
    return this.#queue.run(nameOf(key), () => this.#foldNow(key, keptOf))
  }

  /** Like `fold`, but counts as routine compaction, which takes checkpoints. */
  shorten(key: DocumentKey, kept: number): Promise<boolean> {
    return this.#queue.run(nameOf(key), () => this.#foldNow(key, () => kept, { isBackground: true, isOversized: true }))
  }

  /**
   * Compacts the expired entries at the start of a log, unless they are held. Resolves to the time at which the next
   * entry expires, or to Infinity.
   */
  async expire(head: DocumentHead, endOf: (entry: LogEntry) => number): Promise<number> {
    const { store, nowMs, isExempt } = this.#options
    if (this.#keepsAll) return Number.POSITIVE_INFINITY
    const { key } = head
    let [upTo, dueMs] = [beginOf(head), Number.POSITIVE_INFINITY]
    while (upTo < head.version && dueMs === Number.POSITIVE_INFINITY) {
      const page = await store.log(key, { after: upTo, limit: compactionPageEntriesMax })
      const young = page.find((entry) => endOf(entry) > nowMs())
      upTo = young ? young.version - 1 : (page.at(-1)?.version ?? head.version)
      if (young) dueMs = endOf(young)
    }
    if (upTo === beginOf(head)) return dueMs
    if (isExempt?.(key)) return nowMs()
    const keptOf = (now: DocumentHead) => this.#withHeld(now, now.version - upTo, now.version)
    await this.#queue.run(nameOf(key), () => this.#foldNow(key, keptOf, { isBackground: true, isOversized: true }))
    return (await keptOf(head)) > head.version - upTo ? nowMs() : dueMs
  }

  /** Runs a task that rewrites a document's history, while this server does not compact the document. */
  exclusively<A>(key: DocumentKey, task: () => Promise<A>): Promise<A> {
    return this.#queue.run(nameOf(key), task)
  }

  async #foldNow(
    key: DocumentKey,
    keptOf: (head: DocumentHead) => Kept | Promise<Kept>,
    cause: Cause = {},
  ): Promise<boolean> {
    for (let attempt = 1; ; attempt += 1) {
      const head = await this.#options.store.head(key)
      if (head === undefined || head.deleted) return false
      const kept = await keptOf(head)
      // Recheck the log length: this compaction may have been queued before the previous one truncated the log.
      if (cause.isBackground && !cause.isOversized && !hasReached(head, 2, kept)) return false
      try {
        return await this.#fold(head, kept, cause)
      } catch (error) {
        if (!isConflict(error) || attempt === FOLD_ATTEMPTS_MAX) throw error
      }
    }
  }

  /** Compacts postponed documents that are due, since an idle document has no writes to trigger compaction. */
  sweep(): void {
    for (const head of [...this.#putOff.values()]) this.consider(head)
  }

  /** Runs queued and postponed compactions until the time limit. Resolves when none is in progress. */
  async finish(): Promise<void> {
    const { nowMs, limits } = this.#options
    this.#deadlineMs = nowMs() + limits.lastFoldsMsMax
    await this.#queue.idle()
    for (const [name, head] of [...this.#putOff]) {
      if (nowMs() >= this.#deadlineMs) break
      await this.#foldBeside(name, head)
    }
    await this.#builder.stop?.()
  }

  /** Returns undefined if the compaction is short, if somebody waits for it, or if compactions have fallen behind. */
  #pauseFor(head: DocumentHead, kept: Kept, { pause }: Cause): Pause | undefined {
    const isUrgent = this.#queue.hasBacklog || hasReached(head, URGENT, kept)
    const isShort = head.version - beginOf(head) <= 2 * compactionPageEntriesMax
    return isUrgent || isShort ? undefined : pause
  }

  async #fold(head: DocumentHead, kept: Kept, cause: Cause): Promise<boolean> {
    const { isBackground, allowOverlap } = cause
    const { store, keptVersions, onDone } = this.#options
    const { key } = head
    const version = head.version - (kept === 'all' ? SNAPSHOT_BEHIND : kept)
    const isDone = version <= Math.max(beginOf(head), kept === 'all' ? head.snapshotVersion : 0)
    if (isDone) return false
    await this.#options.makeRoom?.(key)
    const stored = await store.snapshot(key)
    if (inputBytes({ head, stored, version }) <= OVERLAP_BYTES_MAX) allowOverlap?.()
    const pause = this.#pauseFor(head, kept, cause)
    const remembered = rememberedLog(store, version)
    const log = pause ? pacedLog(remembered, pause) : remembered
    const snapshotAt: Cut['snapshotAt'] = (at, earlier) =>
      this.#builder.build({ head, stored: earlier ?? stored, version: at }, log, pause)
    // Reuse a newer snapshot, which can exist if the server previously kept all history.
    const snapshot = version < head.snapshotVersion ? stored : await snapshotAt(version, undefined)
    if (snapshot === undefined) return false
    const keepAfter = kept === 'all' ? head.compactedVersion : version
    if (kept !== 'all') {
      const isAutomatic = isBackground === true && kept > 0
      await keptVersions?.beforeCut({ head, keepAfter, snapshot, isAutomatic, log, snapshotAt })
    }
    await pause?.()
    await store.compact(key, snapshot, keepAfter)
    onDone(key, snapshot, keepAfter)
    return true
  }

  #failed(key: DocumentKey, cause: unknown): void {
    // Ignore conflicts: the document was deleted, or another server compacted it first.
    if (isConflict(cause)) return
    const { onFailed, onWarning } = this.#options
    onFailed()
    onWarning?.(`the history of ${labelOf(key)} could not be compacted`, cause)
  }
}

/** Returns whether a log has reached a multiple of the retained length. */
function hasReached(head: DocumentHead, multiple: number, kept: Kept): boolean {
  if (kept !== 'all') return head.version - beginOf(head) >= multiple * kept
  return head.version - Math.max(beginOf(head), head.snapshotVersion) >= multiple * SNAPSHOT_BEHIND
}

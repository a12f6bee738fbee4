/**
 * Lets a live document commit about once a second instead of per keystroke. `DESIGN.md` explains why this is safe.
 *
 * Writes are deferred only during a burst. The stored record then marks the actor as retired, so that its operation ids
 * are not reused if the page closes or the power fails.
 */
import { CoreError, type FieldSpecs } from '@joinery/core'
import type { Position } from '@joinery/sync'
import { onHide } from '../client/host.ts'
import type { WriteAhead } from '../client/storage-provider.ts'
import type { CopyObserver } from './copy-observer.ts'
import type { LogWriter } from './log-writer.ts'
import { type LocalChange, unwritten } from './pending-changes.ts'
import type { ReplicaState } from './replica-state.ts'
import type { Timing } from './retry.ts'
import { OWN, writePosition } from './stored-log.ts'
import type { UnwrittenUpdates } from './unwritten-updates.ts'

/** The number of commits within `markDelayMs` that starts a burst. A burst itself costs two extra commits. */
const BURST_COMMITS_MIN = 3

/** The browser's write-ahead log. It supplies `writeBehind`, so that non-browser bundles can omit this module. */
export interface PageWriteAhead extends WriteAhead {
  writeBehind?<S extends FieldSpecs>(tenant: string, id: string, options: WriteBehindOptions<S>): WriteBehind<S>
}

interface WriteBehindOptions<S extends FieldSpecs> {
  readonly context: Timing
  readonly copy: {
    readonly state: ReplicaState<S>
    readonly isEntering: boolean
    readonly observers: ReadonlySet<CopyObserver<S>>
    takeLeftBehind(): void
  }
  readonly onStatus: () => void
  readonly log: LogWriter
}

/** One document's data in `localStorage`. */
interface Interim {
  readonly updates: UnwrittenUpdates
  /** Writes the change to `localStorage`. Returns false if it does not fit. */
  put(change: LocalChange): boolean
  drop(change: LocalChange): void
}

export class WriteBehind<S extends FieldSpecs> {
  /** Edits that may already have been sent to the server but are not yet committed to the local storage. */
  readonly ahead: Set<LocalChange> = new Set()
  readonly #options: WriteBehindOptions<S>
  readonly #interim: Interim
  readonly #endHide = onHide(() => this.#keepAll())
  #burst: { isRecorded?: true } | undefined
  /** The number of updates and edits in the current period that would each need a commit. */
  #entries = 0
  #cancelPeriod: (() => void) | undefined

  constructor(options: WriteBehindOptions<S>, interim: Interim) {
    this.#options = options
    this.#interim = interim
  }

  /** Applies the updates saved by a closed page, interleaved with that page's edits, as each may need the other. */
  recover(): void {
    const { copy, log } = this.#options
    for (const update of this.#interim.updates.leftBehind(log.record.generation)) {
      try {
        copy.state.doc.apply(update)
      } catch (error) {
        // The update was for a document state that has since been replaced.
        if (error instanceof CoreError) break
        throw error
      }
      this.receive(update, undefined)
      copy.takeLeftBehind()
    }
    this.#keepUpdates()
  }

  receive(change: Uint8Array, position: Position | undefined): void {
    const { log } = this.#options
    const { updates } = this.#interim
    log.defer({ change, attributes: writePosition(position) }, updates.add(change))
    if (updates.isFull || !this.#joinBurst()) void log.write()
  }

  /** Handles the newest pending change: either sends it before its commit, or commits it first. */
  write(change: LocalChange): void {
    const { copy, log } = this.#options
    const isKept = this.#interim.put(change) && this.#keepUpdates()
    const isNext = copy.state.pending.at(-2)?.state !== 'made' && change.actor === log.record.actor
    const isShared = [...copy.observers].some((observer) => observer.isShared())
    if (isKept && isNext && !isShared && this.#joinBurst()) this.#sendAhead(change)
    else void log.write()
    // Save the updates in a microtask too: a listener's edit arrives here before the update that triggered it.
    queueMicrotask(() => this.#keepUpdates() || log.write())
  }

  /** Commits the edits that were sent before being stored, then marks the actor as reusable again. */
  endBurst(): void {
    this.#cancelPeriod?.()
    this.#cancelPeriod = undefined
    this.#entries = 0
    if (!this.#burst) return
    this.#burst = undefined
    void this.#options.log.write()
    this.#reinstate()
  }

  async close(): Promise<void> {
    this.endBurst()
    await this.#options.log.close()
    this.#endHide()
  }

  /** Saves everything to `localStorage` again, in case the user or another script has cleared it. */
  #keepAll(): void {
    const { copy } = this.#options
    this.#keepUpdates()
    // Skip edits while a replacement state is being written, or the next page would find both old and new edits.
    if (!copy.isEntering)
      for (const change of [...this.ahead, ...unwritten(copy.state.pending)]) this.#interim.put(change)
  }

  #keepUpdates(): boolean {
    return this.#interim.updates.keep(this.#options.log.record.generation)
  }

  #sendAhead(change: LocalChange): void {
    const { copy, log, onStatus } = this.#options
    this.ahead.add(change)
    log.defer({ change: change.bytes, attributes: OWN }, () => {
      this.ahead.delete(change)
      this.#interim.drop(change)
      this.#reinstate()
      onStatus()
    })
    change.state = 'written'
    copy.state.remote?.send()
  }

  /** Counts an entry towards a burst, and returns whether its commit may be deferred. */
  #joinBurst(): boolean {
    const { copy, log } = this.#options
    // Never defer while offline: the storage then holds the only durable copy of an edit.
    if (!copy.state.synced || copy.state.remote?.state !== 'live' || !log.isSteady) return false
    if (!this.#cancelPeriod) this.#beginPeriod()
    this.#entries += 1
    if (this.#entries >= BURST_COMMITS_MIN && !this.#burst) void this.#beginBurst()
    return this.#burst?.isRecorded === true
  }

  #beginPeriod(): void {
    const { host, limits } = this.#options.context
    this.#entries = 0
    this.#cancelPeriod = host.setTimer(limits.markDelayMs, () => {
      if (this.#entries > 0) this.#beginPeriod()
      else this.endBurst()
    })
  }

  async #beginBurst(): Promise<void> {
    this.#burst = {}
    const burst = this.#burst
    await this.#options.log.setAhead(true)
    burst.isRecorded = true
  }

  #reinstate(): void {
    if (!this.#burst && this.ahead.size === 0) void this.#options.log.setAhead(false)
  }
}

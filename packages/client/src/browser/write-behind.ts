/**
 * Lets a live document commit about once a second instead of per keystroke. `../local/DESIGN.md` explains why.
 *
 * Writes are deferred only during a burst. The stored record then marks the actor as retired, so that its operation ids
 * are not reused if the page crashes or the power fails.
 */
import type { FieldSpecs } from '@joinery/core'
import type { Position } from '@joinery/sync'
import { onHide } from '../common/host.ts'
import type { DeferredWrites, WriteBehindOptions } from '../local/deferred-writes.ts'
import { type LocalChange, unwritten } from '../local/pending-changes.ts'
import { OWN, writePosition } from '../local/stored-log.ts'
import type { UnwrittenUpdates } from './unwritten-updates.ts'

/** The number of commits within `markDelayMs` that starts a burst. A burst itself costs two extra commits. */
const BURST_COMMITS_MIN = 3

/** One document's data in `localStorage`. */
interface Interim {
  readonly updates: UnwrittenUpdates
  /** Writes the change to `localStorage`. Returns false if it does not fit. */
  put(change: LocalChange): boolean
  drop(change: LocalChange): void
  /** Stores or removes the result of `endOfBurst`. */
  setEnd(end?: readonly [suffix: string, last: number]): void
}

export class WriteBehind<S extends FieldSpecs> implements DeferredWrites {
  readonly ahead: Set<LocalChange> = new Set()
  readonly #options: WriteBehindOptions<S>
  readonly #interim: Interim
  readonly #endHide = onHide(() => this.#leave())
  #burst: { isRecorded?: true } | undefined
  /** Identifies the latest burst, for as long as the stored record may name it. */
  #suffix: string | undefined
  /** The number of updates and edits in the current period that would each need a commit. */
  #entries = 0
  #cancelPeriod: (() => void) | undefined

  constructor(options: WriteBehindOptions<S>, interim: Interim) {
    this.#options = options
    this.#interim = interim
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
    const isKept = this.#interim.put(change) && this.#interim.updates.keep()
    const isNext = copy.state.pending.at(-2)?.state !== 'made' && change.actor === copy.state.actor.id
    if (isKept && isNext && this.#joinBurst()) this.#sendAhead(change)
    else void log.write()
    // Save the updates in a microtask too: a listener's edit arrives here before the update that triggered it.
    queueMicrotask(() => this.#interim.updates.keep() || log.write())
  }

  /** Commits the edits that were sent before being stored, then marks the actor as reusable again. */
  endBurst(): void {
    this.#cancelPeriod?.()
    this.#cancelPeriod = undefined
    this.#entries = 0
    if (!this.#burst) return
    this.#burst = undefined
    void this.#options.log.write()
    void this.#reinstate()
  }

  async close(): Promise<void> {
    this.endBurst()
    await this.#options.log.close()
    this.#endHide()
  }

  /** Saves everything to `localStorage` again, in case it was cleared, and lets the next page continue the actor. */
  #leave(): void {
    const { copy } = this.#options
    const { doc, actor, pending } = copy.state
    const suffix = this.#suffix
    this.endBurst()
    this.#interim.updates.keep()
    // Skip edits while a replacement state is being written, or the next page would find both old and new edits.
    if (copy.logged !== copy.state) return
    for (const change of [...this.ahead, ...unwritten(pending)]) this.#interim.put(change)
    try {
      if (suffix) this.#interim.setEnd([suffix, doc.known(actor.id)])
    } catch {
      // If `localStorage` is full, the next page takes a new actor.
    }
  }

  #sendAhead(change: LocalChange): void {
    const { copy, log, onStatus } = this.#options
    this.ahead.add(change)
    log.defer({ change: change.bytes, attributes: OWN }, () => {
      this.ahead.delete(change)
      this.#interim.drop(change)
      void this.#reinstate()
      onStatus()
    })
    change.state = 'written'
    copy.state.remote?.send()
  }

  /** Counts an entry towards a burst, and returns whether its commit may be deferred. */
  #joinBurst(): boolean {
    const { copy, log } = this.#options
    // Never defer while offline: the storage then holds the only durable copy of an edit.
    if (!copy.state.synced || copy.state.remote?.state !== 'live' || log.loop.failures || log.replacement) return false
    if (!this.#cancelPeriod) this.#beginPeriod()
    this.#entries += 1
    if (this.#entries >= BURST_COMMITS_MIN && !this.#burst) void this.#beginBurst()
    return this.#burst?.isRecorded === true
  }

  #beginPeriod(): void {
    const { host, limits } = this.#options.context
    this.#entries = 0
    this.#cancelPeriod = host.setTimer(limits.markDelayMs, () => {
      if (this.#entries === 0) return this.endBurst()
      this.#beginPeriod()
      // Saving the acknowledgements with the edits spares them a round of their own.
      if (this.ahead.size > 0) void this.#options.log.save()
      else if (this.#burst) void this.#options.log.write()
    })
  }

  async #beginBurst(): Promise<void> {
    const { copy, log } = this.#options
    this.#burst = {}
    const burst = this.#burst
    this.#suffix = `/${copy.drawName()}`
    log.epochSuffix = this.#suffix
    await log.save()
    burst.isRecorded = true
  }

  async #reinstate(): Promise<void> {
    const { log } = this.#options
    if (this.#burst || this.ahead.size > 0 || !log.epochSuffix) return
    log.epochSuffix = ''
    await log.save()
    if (log.epochSuffix) return
    this.#suffix = undefined
    this.#interim.setEnd()
  }
}

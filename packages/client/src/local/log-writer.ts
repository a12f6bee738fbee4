/**
 * Persists a document as a log of local changes and server updates (periodically compacted into a snapshot)
 * and a record of what the server has acknowledged. Reads the document's pending changes and marks them as written. A
 * failed step is retried until it succeeds or is abandoned.
 *
 * A replacement state is written as a new generation before the record is switched to it, so a crash leaves either the
 * old or the new state intact.
 */

import type { Host } from '@joinery/http-client/common'
import { refuse } from '@joinery/http-client/common'
import type { NewEntry, Position } from '@joinery/sync'
import type { LiveLimits } from '../client/limits.ts'
import type { OpenStorage } from '../client/storage-provider.ts'
import { unwritten } from './pending-changes.ts'
import type { DocRecord, ParkedEdit } from './records.ts'
import { storageWaitMs } from './retry.ts'
import { storageError } from './storage-error.ts'
import { type LogSource, type LogStart, type Replacement, StoredDocument } from './stored-document.ts'
import { OWN, writePosition } from './stored-log.ts'

export interface LogWriterOptions {
  readonly tenant: string
  readonly id: string
  readonly host: Host
  readonly limits: LiveLimits
  readonly source: () => LogSource
  /** Called when a step fails, and with undefined once it succeeds. */
  readonly onError: (error: unknown) => void
}

interface Step {
  /** Whether local edits would be lost without this step. */
  readonly isOwn: boolean
  readonly replaces?: true
  run(): Promise<unknown>
}

const isOwnEntry = ({ attributes }: NewEntry): boolean => attributes === OWN

export class LogWriter {
  readonly #options: LogWriterOptions
  readonly #stored: StoredDocument
  /** Entries waiting to be written, in the order applied: server updates, and local changes that were already sent. */
  #queued: NewEntry[] = []
  /** Callers waiting for `#queued` to be written. */
  #waitingForQueued: (() => void)[] = []
  /** Set while the write of `#queued` is being deferred. */
  #cancelDelay: (() => void) | undefined
  #replacement: Replacement | undefined
  /** Additional storage operations, which run before changes are written. */
  #tasks: Step[] = []
  /** The steps of the current batch, which run sequentially. */
  #steps: Step[] = []
  /** Callers waiting for the current batch. */
  #waitingForSteps: (() => void)[] = []
  /** Callers waiting for the next batch. */
  #waiting: (() => void)[] = []
  #running: Promise<void> | undefined
  #cancelMark: (() => void) | undefined
  #isClosing = false
  #isAbandoned = false
  #wakeUp: (() => void) | undefined

  constructor(options: LogWriterOptions, start: LogStart) {
    this.#options = options
    this.#stored = new StoredDocument(options.tenant, options.id, start)
  }

  get record(): DocRecord {
    return this.#stored.record
  }

  /** Whether the storage holds a prefix of the current state's log and is accepting writes. */
  get isSteady(): boolean {
    return !(this.#stored.isEmpty || this.#stored.isUnsure || this.#replacement || this.#steps[0]?.replaces)
  }

  /** Writes everything outstanding, and resolves when that is done. */
  write(): Promise<void> {
    this.#cancelDelay?.()
    this.#cancelDelay = undefined
    return new Promise((resolve) => {
      this.#waiting.push(resolve)
      this.#running ??= this.#run()
    })
  }

  #do(isOwn: boolean, run: () => Promise<unknown>): Promise<void> {
    this.#tasks.push({ isOwn, run })
    return this.write()
  }

  /** Writes an update from the server. */
  receive(change: Uint8Array, position: Position | undefined): void {
    this.#queued.push({ change, attributes: writePosition(position) })
    void this.write()
  }

  /** Queues an entry for the next write, which happens within `markDelayMs`. */
  defer(entry: NewEntry, onWritten: () => void): void {
    const { host, limits } = this.#options
    // Start a timer only if no write is scheduled yet.
    if (this.#queued.length === 0 && this.#waiting.length === 0) {
      this.#cancelDelay = host.setTimer(limits.markDelayMs, () => void this.write())
    }
    this.#queued.push(entry)
    this.#waitingForQueued.push(onWritten)
  }

  /** Records whether the actor may send changes before they are written. */
  setAhead(isAhead: boolean): Promise<void> {
    this.#stored.isAhead = isAhead
    return this.save()
  }

  /** Updates the record in memory and schedules a delayed write. */
  mark(record: Partial<DocRecord>): void {
    this.#stored.record = { ...this.#stored.record, ...record }
    this.#cancelMark ??= this.#options.host.setTimer(this.#options.limits.markDelayMs, () => void this.save())
  }

  /** Writes the record now. */
  save(): Promise<void> {
    this.#cancelMark?.()
    this.#cancelMark = undefined
    return this.#do(false, () => this.#stored.writeRecord())
  }

  /** Replaces the stored state of the document. Resolves once the new state is written. */
  replace(replacement: Replacement): Promise<void> {
    this.#queued = []
    this.#waiting.push(...this.#waitingForQueued.splice(0))
    this.#replacement = replacement
    return this.write()
  }

  /** Switches to a new store and writes the whole document to it. */
  move({ store, epoch }: OpenStorage, whole: Omit<Replacement, 'record'>): Promise<void> {
    // Nothing to do: an earlier handle moved the document to this store before this handle was opened.
    if (store === this.#stored.store) return Promise.resolve()
    this.#steps = []
    this.#tasks = []
    this.#waiting.push(...this.#waitingForSteps.splice(0))
    this.#stored.move(store)
    const moved = this.replace({ ...whole, record: { epoch } })
    this.#wakeUp?.()
    return moved
  }

  /** Stores refused edits that were taken out of the document ("parked"). Resolves once they are written. */
  park(name: string, edits: readonly ParkedEdit[]): Promise<void> {
    return this.#do(true, () => this.#stored.park(name, edits))
  }

  /** Removes all parked edits except `kept`. */
  dropParked(name: string, kept: readonly ParkedEdit[]): Promise<void> {
    const run = () => this.#stored.dropParked(name, kept)
    // A closed document may have lost its store for good, so a failure is then reported instead of retried.
    return this.#isClosing ? run().catch((error) => Promise.reject(storageError(error))) : this.#do(true, run)
  }

  /** Flushes, then reads the stored document as loadable parts. Undefined if the storage was lost meanwhile. */
  async parts(): Promise<readonly Uint8Array[] | undefined> {
    await this.write()
    let parts: readonly Uint8Array[] | undefined
    await this.#do(false, async () => {
      parts = await this.#stored.parts()
    })
    return parts
  }

  /** Resolves when everything so far is written. Rejects with `CLIENT_STORAGE` if an edit was abandoned. */
  async flush(): Promise<void> {
    if (this.#cancelMark !== undefined) void this.save()
    if (this.#cancelDelay !== undefined) void this.write()
    while (this.#running !== undefined) await this.#running
    if (this.#hasOwn) refuse('CLIENT_STORAGE', 'the document was closed with unsaved edits')
  }

  /** Like `flush`, but retries only writes of local edits, since the server has all other data. Never rejects. */
  close(): Promise<void> {
    this.#isClosing = true
    this.#wakeUp?.()
    return this.flush().catch(() => {
      // Ignore the error: `onError` has reported it, and closing must succeed even if the storage fails.
    })
  }

  /** Retries failed writes one last time, then gives up. */
  abandon(): void {
    this.#isAbandoned = true
    this.#wakeUp?.()
  }

  get #hasOwn(): boolean {
    const isStep = [...this.#steps, ...this.#tasks].some(({ isOwn }) => isOwn) || this.#queued.some(isOwnEntry)
    return isStep || this.#replacement !== undefined || unwritten(this.#options.source().pending).length > 0
  }

  async #run(): Promise<void> {
    // Wait a microtask, so that changes made synchronously are written in one commit.
    await Promise.resolve()
    let failures = 0
    while (this.#steps.length > 0 || this.#gather()) {
      const [step] = this.#steps as [Step]
      const store = this.#stored.store
      const isLast = this.#isAbandoned
      try {
        await step.run()
        // Ignore the result if the store was replaced during this step, since everything is being rewritten.
        if (store !== this.#stored.store) continue
        this.#steps.shift()
        if (this.#steps.length === 0) for (const resolve of this.#waitingForSteps.splice(0)) resolve()
        if (failures > 0) this.#options.onError(undefined)
        failures = 0
        this.#stored.isUnsure = false
      } catch (error) {
        if (store !== this.#stored.store) continue
        this.#stored.isUnsure = true
        this.#options.onError(error)
        if (isLast) break
        if (this.#isClosing && !this.#hasOwn) {
          this.#steps = []
          this.#options.onError(undefined)
          break
        }
        // After `abandon`, retry without backoff: the failure is transient if another tab has just taken over.
        if (!this.#isAbandoned) await this.#pause(failures)
        failures += 1
      }
    }
    this.#running = undefined
  }

  #pause(failures: number): Promise<void> {
    const { host, limits } = this.#options
    return new Promise((resolve) => {
      const cancel = host.setTimer(storageWaitMs(limits, failures), resolve)
      this.#wakeUp = () => {
        cancel()
        resolve()
      }
    })
  }

  /** Collects all due writes into steps. Returns whether there are any. */
  #gather(): boolean {
    if (this.#cancelDelay !== undefined) return false
    this.#waitingForSteps = this.#waiting.splice(0)
    this.#gatherSteps()
    if (this.#steps.length > 0) return true
    for (const resolve of this.#waitingForSteps.splice(0)) resolve()
    return false
  }

  #gatherSteps(): void {
    const source = this.#options.source()
    const replacement = this.#replacement
    if (replacement !== undefined) {
      this.#replacement = undefined
      this.#steps.push({ isOwn: true, replaces: true, run: () => this.#stored.replace(source, replacement) })
      return
    }
    this.#steps.push(...this.#tasks.splice(0))
    // Queued entries go first: unsent changes may depend on them, but never the reverse.
    const queued = this.#queued.splice(0)
    this.#waitingForSteps = [...this.#waitingForQueued.splice(0), ...this.#waitingForSteps]
    const made = unwritten(source.pending)
    const entries = [...queued, ...made.map(({ bytes }) => ({ change: bytes, attributes: OWN }))]
    const { stepEntriesMax } = this.#options.limits
    for (let from = 0; from < entries.length; from += stepEntriesMax) {
      const to = Math.min(entries.length, from + stepEntriesMax)
      const part = entries.slice(from, to)
      const changes = made.slice(Math.max(0, from - queued.length), Math.max(0, to - queued.length))
      this.#steps.push({
        isOwn: part.some(isOwnEntry),
        run: async () => {
          await this.#stored.append(source.incarnation, part)
          source.written(changes)
        },
      })
    }
    this.#stored.count(entries)
    this.#fold(source)
  }

  /** Compacts a long log, but only if nothing is pending: a change that may be refused must stay removable. */
  #fold(source: LogSource): void {
    const { incarnation, pending } = source
    const isLong = this.#stored.isLong(this.#options.limits)
    const snapshot = isLong && pending.length === 0 ? source.snapshot() : undefined
    if (snapshot === undefined) return
    this.#stored.countAnew()
    this.#steps.push({ isOwn: false, run: () => this.#stored.fold(incarnation, snapshot) })
  }
}

/**
 * Writes a document to the storage: a log of what was changed here and what came from the server, folded into a snapshot now and then, and a
 * record of what of it the server has. It takes changes from the document's list of pending changes, and marks them as written. A step that
 * fails is tried again until it works, or is given up.
 *
 * A state that replaces the one before is written beside it, as a new generation; then the record names the new one. So a crash leaves one or the
 * other.
 */

import type { Host } from '@joinery/http-client/common'
import { refuse } from '@joinery/http-client/common'
import type { NewEntry, Position } from '@joinery/sync'
import type { LiveLimits } from '../limits.ts'
import type { OpenStorage } from '../storage-provider.ts'
import { unwritten } from './pending-changes.ts'
import type { DocRecord, ParkedEdit } from './records.ts'
import { storageWaitMs } from './retry.ts'
import { type LogSource, type LogStart, type Replacement, StoredDocument } from './stored-document.ts'
import { OWN, writePosition } from './stored-log.ts'

export interface LogWriterOptions {
  readonly tenant: string
  readonly id: string
  readonly host: Host
  readonly limits: LiveLimits
  readonly source: () => LogSource
  /** A step failed; undefined when it worked at last. */
  readonly onError: (error: unknown) => void
}

interface Step {
  /** Whether something that was made here would be lost without it. */
  readonly isOwn: boolean
  readonly replaces?: true
  run(): Promise<unknown>
}

const isOwnEntry = ({ attributes }: NewEntry): boolean => attributes === OWN

export class LogWriter {
  readonly #options: LogWriterOptions
  readonly #stored: StoredDocument
  /** Came from the server, or was sent ahead, and is not written yet. In the order in which it was applied. */
  #queued: NewEntry[] = []
  /** Callers that wait for these entries. */
  #waitingForQueued: (() => void)[] = []
  /** Present while these entries may wait. */
  #cancelDelay: (() => void) | undefined
  #replacement: Replacement | undefined
  /** What else is to be done, before changes are written. */
  #tasks: Step[] = []
  /** What is being written, one after the other. */
  #steps: Step[] = []
  /** Callers that wait for these steps. */
  #waitingForSteps: (() => void)[] = []
  /** Callers that wait for what comes after them. */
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

  /** Whether the storage has the present state up to some entry, and takes writes. */
  get isSteady(): boolean {
    return !(this.#stored.isEmpty || this.#stored.isUnsure || this.#replacement || this.#steps[0]?.replaces)
  }

  /** Writes what there is to be written. Resolves when all of it is. */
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

  /** Writes what came from the server. */
  receive(change: Uint8Array, position: Position | undefined): void {
    this.#queued.push({ change, attributes: writePosition(position) })
    void this.write()
  }

  /** Writes an entry with the next write, within `markDelayMs`. */
  defer(entry: NewEntry, onWritten: () => void): void {
    const { host, limits } = this.#options
    // Otherwise it goes with a write that is due already.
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

  /** Changes the record, which need not be written at once. */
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

  /** Writes the present state of the document in place of the one before. Resolves when that is done. */
  replace(replacement: Replacement): Promise<void> {
    this.#queued = []
    this.#waiting.push(...this.#waitingForQueued.splice(0))
    this.#replacement = replacement
    return this.write()
  }

  /** Goes on in another store, which has nothing of the document yet. */
  move({ store, epoch }: OpenStorage, whole: Omit<Replacement, 'record'>): Promise<void> {
    // The document was opened there: it waited for the handle before it, which has moved.
    if (store === this.#stored.store) return Promise.resolve()
    this.#steps = []
    this.#tasks = []
    this.#waiting.push(...this.#waitingForSteps.splice(0))
    this.#stored.move(store)
    const moved = this.replace({ ...whole, record: { epoch } })
    this.#wakeUp?.()
    return moved
  }

  /** Parks edits beside those that are. Resolves when that is written. */
  park(name: string, edits: readonly ParkedEdit[]): Promise<void> {
    return this.#do(true, () => this.#stored.park(name, edits))
  }

  /** Removes all parked edits, except some. */
  dropParked(name: string, kept: readonly ParkedEdit[]): Promise<void> {
    return this.#stored.dropParked(name, kept)
  }

  /** All that there is until now, as parts to load; undefined where the storage was taken away meanwhile. */
  async parts(): Promise<readonly Uint8Array[] | undefined> {
    await this.write()
    let parts: readonly Uint8Array[] | undefined
    await this.#do(false, async () => {
      parts = await this.#stored.parts()
    })
    return parts
  }

  /** Resolves when everything until now is written. Rejects with `CLIENT_STORAGE` when an edit was given up. */
  async flush(): Promise<void> {
    if (this.#cancelMark !== undefined) void this.save()
    if (this.#cancelDelay !== undefined) void this.write()
    while (this.#running !== undefined) await this.#running
    if (this.#hasOwn) refuse('CLIENT_STORAGE', 'closed before the storage took what was changed')
  }

  /** The same for what was made here: everything else the server has. */
  close(): Promise<void> {
    this.#isClosing = true
    this.#wakeUp?.()
    return this.flush().catch(() => {
      // `onError` has reported the failure, and closing must not depend on a storage that fails.
    })
  }

  /** Gives up what cannot be written with one more try. */
  abandon(): void {
    this.#isAbandoned = true
    this.#wakeUp?.()
  }

  get #hasOwn(): boolean {
    const isStep = [...this.#steps, ...this.#tasks].some(({ isOwn }) => isOwn) || this.#queued.some(isOwnEntry)
    return isStep || this.#replacement !== undefined || unwritten(this.#options.source().pending).length > 0
  }

  async #run(): Promise<void> {
    // What is changed in this turn shares a step.
    await Promise.resolve()
    let failures = 0
    while (this.#steps.length > 0 || this.#gather()) {
      const [step] = this.#steps as [Step]
      const store = this.#stored.store
      const isLast = this.#isAbandoned
      try {
        await step.run()
        // In another store everything is written anew.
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
        // The tab that had the storage may just have gone, and another one have it now.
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

  /** Makes steps of all that is to be written now. Answers whether there is anything. */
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
    // A change that was not sent may build on what is queued, never the other way round.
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

  /** A long log becomes a snapshot, once the server has all of it: what may be refused must come out again. */
  #fold(source: LogSource): void {
    const { incarnation, pending } = source
    const isLong = this.#stored.isLong(this.#options.limits)
    const snapshot = isLong && pending.length === 0 ? source.snapshot() : undefined
    if (snapshot === undefined) return
    this.#stored.countAnew()
    this.#steps.push({ isOwn: false, run: () => this.#stored.fold(incarnation, snapshot) })
  }
}

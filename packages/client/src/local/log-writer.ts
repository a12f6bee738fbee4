/**
 * Collects what a replica has to store, and writes it in rounds: stashed edits, a replacement state, log entries, the
 * record, and a snapshot once the log is long.
 */
import type { ActorId } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import type { NewEntry, Position } from '@joinery/sync'
import { type LocalChange, unwritten } from './pending-changes.ts'
import { actorsOf, type DocFacts, type DocRecord, type StashedEdit } from './records.ts'
import { storageError } from './storage-error.ts'
import type { StoredDocument } from './stored-document.ts'
import { OWN, writePosition } from './stored-log.ts'
import { type WriteContext, WriteLoop } from './write-loop.ts'

interface LoggedState {
  readonly doc: { readonly incarnation: string; known(actor: ActorId): number }
  readonly actor: { readonly id: ActorId }
  readonly pending: readonly LocalChange[]
}

/** What the log needs of the local copy. */
interface LogSource {
  readonly state: LoggedState
  /** The pending changes among the deferred ones. */
  readonly ahead: ReadonlySet<LocalChange>
  /** Returns undefined if the document has unknown types, which prevents log compaction. */
  snapshot(): NewEntry | undefined
  /** Called when these changes have become durable. */
  written(state: LoggedState, changes: readonly LocalChange[]): void
  drawName(): string
  repair(): void
}

/** A replacement state, split into its base content and its pending changes. */
interface Replacement {
  readonly base: readonly Uint8Array[]
  readonly pending: readonly LocalChange[]
  /** The pending changes of the states that it replaces. */
  readonly replaced: readonly LocalChange[]
  readonly position: Position | undefined
  readonly stashed?: readonly StashedEdit[] | undefined
  readonly onWritten: () => void
  /** Called instead if the state is to be appended to an empty log. */
  readonly onQueued: () => void
}

interface Stashing {
  apply(edits: readonly StashedEdit[]): readonly StashedEdit[]
  write(stored: StoredDocument): Promise<void>
}

/** Calls `write` while no other tab can, once the replica has everything that is stored. */
type Exclusively = (write: (stored: StoredDocument, epoch: string) => Promise<void>) => Promise<void>

/** Only recent replacements matter, since browsers flush `localStorage` within seconds. */
const REMOVED_ACTORS_MAX = 16

const entryOf = ({ bytes }: LocalChange): NewEntry => ({ change: bytes, attributes: OWN })

const baseEntriesOf = ({ base, position }: Replacement): NewEntry[] =>
  base.map((change) => ({ change, attributes: writePosition(position) }))

export class LogWriter {
  declare readonly loop: WriteLoop
  /** The stored facts, and those that are about to be stored. */
  record: Partial<DocRecord> = {}
  replacement: Replacement | undefined
  readonly #context: WriteContext
  readonly #copy: LogSource
  readonly #exclusively: Exclusively
  /** Entries waiting to be written, in the order applied: server updates, and local changes that were already sent. */
  #queued: NewEntry[] = []
  readonly #onWritten: (() => void)[] = []
  readonly #stashing: Stashing[] = []
  #marks: DocFacts = {}
  /** The last counter that the server has acknowledged, by actor. */
  readonly #stored = new Map<ActorId, number>()
  #saves = 0
  #cancelMark: (() => void) | undefined

  constructor(context: WriteContext, copy: LogSource, exclusively: Exclusively) {
    this.#context = context
    this.#copy = copy
    this.#exclusively = exclusively
    const round = () => exclusively((stored, epoch) => this.#write(stored, epoch))
    this.loop = new WriteLoop(context, round, () => this.#hasEdits)
  }

  /** Writes everything outstanding, and resolves when that is done. */
  write(): Promise<void> {
    return this.loop.request()
  }

  /** Writes an update from the server. */
  receive(change: Uint8Array, position: Position | undefined): void {
    this.#queued.push({ change, attributes: writePosition(position) })
    void this.write()
  }

  /** Queues a change that is sent before it is stored. */
  defer(change: LocalChange, onWritten: () => void): void {
    this.#queued.push(entryOf(change))
    this.#onWritten.push(onWritten)
  }

  /** Turns the replacement of an empty log into entries, so that its changes are ordinary unwritten ones. */
  queueReplacement(): void {
    const { replacement } = this
    if (!replacement || replacement.stashed?.length) return
    this.replacement = undefined
    this.#queued.unshift(...baseEntriesOf(replacement))
    this.mark({ timed: true })
    replacement.onQueued()
  }

  /** Schedules a delayed write of the record. @param stored changes that the server has acknowledged. */
  mark(facts: DocFacts, stored: readonly Pick<LocalChange, 'actor' | 'last'>[] = []): void {
    const { host, limits } = this.#context
    this.#marks = Object.assign({}, this.#marks, facts)
    Object.assign(this.record, facts)
    for (const { actor, last } of stored) this.#stored.set(actor, last)
    this.#cancelMark ??= host.setTimer(limits.markDelayMs, () => void this.save())
  }

  /** Writes the record now. */
  save(): Promise<void> {
    this.#cancelMark?.()
    this.#cancelMark = undefined
    this.#saves += 1
    return this.write()
  }

  /** Takes note of the stored record, which another tab may have written. */
  heard(facts: DocFacts): void {
    this.record = { ...facts, ...this.#marks }
  }

  /** Drops what was to be written for the previous state. @param replacement the new state, unless it is stored. */
  restart(replacement?: Replacement): void {
    const stashed = [...(this.replacement?.stashed ?? []), ...(replacement?.stashed ?? [])]
    this.#queued = []
    this.#stored.clear()
    this.replacement = replacement && { ...replacement, stashed }
  }

  /** Stores refused edits that were taken out of the document ("stashed"). Resolves once they are written. */
  stash(edits: readonly StashedEdit[]): Promise<void> {
    const name = this.#copy.drawName()
    this.#stashing.push({ apply: (all) => [...all, ...edits], write: (stored) => stored.stash(name, edits) })
    return this.write()
  }

  /** Changes the stored stashed edits. Resolves once that is written. */
  changeStashed(change: Stashing): Promise<void> {
    // A closed document may have lost its store for good, so a failure is then reported instead of retried.
    if (this.loop.state !== 'open') return this.#exclusively(change.write).catch((e) => Promise.reject(storageError(e)))
    this.#stashing.push(change)
    return this.write()
  }

  /** Returns the stashed edits as they will be after the outstanding writes. */
  stashedAfter(stored: readonly StashedEdit[]): readonly StashedEdit[] {
    const edits: readonly StashedEdit[] = [...stored, ...(this.replacement?.stashed ?? [])]
    return this.#stashing.reduce((all, { apply }) => apply(all), edits)
  }

  /** Resolves when everything so far is written. Rejects with `CLIENT_STORAGE` if an edit was abandoned. */
  async flush(): Promise<void> {
    if (this.#cancelMark) void this.save()
    while (this.loop.running) await this.loop.running
    if (this.loop.failures && this.#hasEdits) refuse('CLIENT_STORAGE', 'the document was closed with unsaved edits')
  }

  /** Like `flush`, but retries only writes of local edits, since the server has all other data. Never rejects. */
  close(): Promise<void> {
    this.loop.end('closing')
    return this.flush().catch(() => {
      // Ignore the error: `onStorageError` has reported it, and closing must succeed even if the storage fails.
    })
  }

  get #hasEdits(): boolean {
    const { ahead, state } = this.#copy
    return !!this.replacement || ahead.size + this.#stashing.length + unwritten(state.pending).length > 0
  }

  async #write(stored: StoredDocument, epoch: string): Promise<void> {
    this.#copy.repair()
    const { length } = this.#onWritten
    while (this.replacement || this.#stashing.length > 0) {
      if (this.replacement) await this.#replace(stored, epoch, this.replacement)
      else {
        // The record goes first, so that other tabs read the edits again even if this page ends in between.
        await stored.writeRecord({ ...(stored.record ?? this.#compose(stored, '')), parked: this.#copy.drawName() })
        await this.#stashing[0]?.write(stored)
        this.#stashing.shift()
      }
    }
    const { state } = this.#copy
    const isAppended = await this.#append(stored, state)
    // The state was replaced meanwhile. Callers expect this round to make their edits durable.
    if (state !== this.#copy.state) return this.#write(stored, epoch)
    // Compact only if nothing is pending: a change that may be refused must stay removable.
    const snapshot = stored.isLong(this.#context.limits) && state.pending.length === 0 && this.#copy.snapshot()
    const isListed = actorsOf(stored.record).some((each) => each.actor === state.actor.id && each.epoch === epoch)
    const [marks, saves] = [this.#marks, this.#saves]
    for (const run of this.#onWritten.splice(0, length)) run()
    if (saves > 0 || snapshot || (isAppended && !isListed)) {
      await stored.writeRecord(this.#compose(stored, epoch))
      if (marks === this.#marks) this.#marks = {}
      this.#saves -= saves
    }
    if (snapshot) await stored.fold(state.doc.incarnation, snapshot)
  }

  /** Returns whether there was anything to append. */
  async #append(stored: StoredDocument, state: LoggedState): Promise<boolean> {
    const queued = this.#queued
    const made = [...unwritten(state.pending)]
    // Queued entries go first: unsent changes may depend on them, but never the reverse.
    const entries = [...queued, ...made.map(entryOf)]
    if (entries.length === 0) return false
    // Documents are found by their records. The actor becomes reusable only once the log has all its changes.
    if (stored.record?.generation !== stored.generation) await stored.writeRecord(this.#compose(stored, ''))
    while (entries.length > 0) {
      const part = entries.splice(0, this.#context.limits.stepEntriesMax)
      await stored.append(state.doc.incarnation, part)
      const changes = made.splice(0, made.length - entries.length)
      queued.splice(0, part.length - changes.length)
      this.#copy.written(state, changes)
    }
    return true
  }

  async #replace(stored: StoredDocument, epoch: string, replacement: Replacement): Promise<void> {
    const { pending, replaced, stashed } = replacement
    const { state } = this.#copy
    const entries = [...baseEntriesOf(replacement), ...pending.map(entryOf)]
    const counters = { ...stored.record?.removed }
    for (const { actor, last } of replaced) counters[actor] = Math.max(last, counters[actor] ?? 0)
    const gone = Object.entries(counters).filter(([actor, last]) => state.doc.known(actor as ActorId) < last)
    const removed = Object.fromEntries(gone.slice(-REMOVED_ACTORS_MAX))
    const record = { ...this.#compose(stored, epoch), stored: 0, former: [], timed: true, removed }
    if (stashed?.length) await stored.stash(stored.generation, stashed)
    await stored.replace(state.doc.incarnation, entries, record, () => {
      if (this.replacement === replacement) this.replacement = undefined
      this.heard(record)
      replacement.onWritten()
      this.#copy.written(state, pending)
    })
  }

  /** Adds what this replica knows to the stored record. */
  #compose({ record, generation }: StoredDocument, epoch: string): DocRecord {
    const actor = this.#copy.state.actor.id
    const actors = new Map(actorsOf(record).map((each) => [each.actor, each]))
    for (const [id, last] of this.#stored) {
      const known = actors.get(id)
      actors.set(id, { actor: id, ...known, stored: Math.max(last, known?.stored ?? 0) })
    }
    const stored = actors.get(actor)?.stored ?? 0
    actors.delete(actor)
    const former = [...actors.values()]
    return { ...this.record, parked: record?.parked, generation, actor, epoch, stored, former }
  }
}

/** The history that a document keeps: the state before the log, and the log. */
import { type ActorId, type ActorTable, chanceOf } from '../causality/actor.ts'
import { VersionVector } from '../causality/version-vector.ts'
import { checksum32 } from '../codec/checksum.ts'
import { refuse } from '../errors.ts'
import type { Patch } from '../kernel/patch.ts'
import { SELF } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { encodeBundle } from './bundle.ts'
import { ChangeLog } from './change-log.ts'
import type { DocEvent } from './doc-types.ts'
import type { Past } from './past.ts'
import type { Snapshot } from './snapshot.ts'

/** The actor of documents that are only read, such as older versions. */
export const PAST_ACTOR: ActorId = 'past~----------------' as ActorId

/** Shared, as are all that a document has from its beginning and hardly ever changes: servers hold many small ones. */
const NOTHING = new VersionVector()

/** Number of joined snapshots that are kept as received, because encoding the whole document costs as much as joining them. */
const BASE_PARTS_MAX = 4
/** Without `history` the log may be this many times as long as the state before it. */
const LOG_PER_BASE = 8
/** Replicas of a document replace their logs one after the other, within this share of the limit, so that no edit waits for all of them. */
const SPREAD = 0.25

/** The part of a document that `replay` needs. */
interface Replayed {
  subscribe(listener: (event: DocEvent) => void): unknown
  apply(bytes: Uint8Array): unknown
  missing(): readonly unknown[]
}

export class History {
  readonly log: ChangeLog = new ChangeLog()
  /** Snapshots and bundles that lead to the state before the log, in order. Empty where the log begins with the document. */
  base: readonly Uint8Array[] = []
  baseVersion: VersionVector = NOTHING
  readonly #actors: ActorTable
  readonly #past: Past
  readonly #whole: boolean
  /** This replica's share of the limits. */
  readonly #share: number
  /** Length at which the log is replaced by a snapshot. */
  #logBytesMax: number

  /** @param whole whether to keep the log as long as possible, for `at` and `diff`. */
  constructor(actors: ActorTable, past: Past, whole: boolean) {
    this.#actors = actors
    this.#past = past
    this.#whole = whole
    this.#share = 1 - SPREAD * chanceOf(actors.id(SELF))
    this.#logBytesMax = this.#share * (whole ? limits.logBytesMax : limits.recentLogBytesMax)
  }

  /** Whether the log is long enough to be replaced by a snapshot. */
  get isLong(): boolean {
    return this.log.memoryBytes > this.#logBytesMax
  }

  /** Begins a new log after a snapshot of the whole document. */
  restart(base: Uint8Array): void {
    this.#begin([base])
  }

  /** Begins a new log after a snapshot that was joined. Answers false, with nothing changed, when there are too many of these. */
  join(snapshot: Uint8Array): boolean {
    const log = this.log.count === 0 ? [] : [encodeBundle(this.log.select(() => true))]
    if (this.base.length + log.length >= BASE_PARTS_MAX) return false
    this.#begin([...this.base, ...log, snapshot])
    return true
  }

  /**
   * Whether a snapshot contains another history of an actor than this document. That can be told if both end with the same dot, or if the log
   * has the change that the snapshot ends with. Otherwise the two are joined.
   */
  contradicts({ actors, context, checks }: Snapshot): boolean {
    return actors.some((actor) => {
      const check = this.#checkAt(actor, context.prefix(actor))
      return check !== undefined && check !== checks[actor]
    })
  }

  /** The checksum of the change of an actor that ends with a counter; `NaN` where none does, undefined where that is unknown. */
  #checkAt(actor: number, last: number): number | undefined {
    const known = this.#past.context.prefix(actor)
    if (last === known) return this.#past.checks[actor] ?? 0
    if (last > known || last <= this.baseVersion.get(this.#actors.id(actor))) return undefined
    const change = this.log.find(actor, last)
    return change === undefined ? Number.NaN : checksum32(change)
  }

  /** Approximate length of a snapshot, which is that of the last one. */
  get snapshotBytes(): number {
    return this.base.reduce((sum, part) => sum + part.length, 0)
  }

  #begin(base: readonly Uint8Array[]): void {
    this.base = base
    this.baseVersion = this.#past.version()
    this.log.truncate(0)
    if (this.#whole) return
    // A snapshot of a large document costs more, so it is made after more changes.
    const wanted = Math.max(limits.recentLogBytesMax, LOG_PER_BASE * this.snapshotBytes)
    this.#logBytesMax = this.#share * Math.min(wanted, limits.logBytesMax)
  }

  /** The changes that a replica at a version lacks, as one bundle; undefined where the log does not reach back that far. */
  changesSince(version: VersionVector): Uint8Array | undefined {
    for (const [actor, counter] of this.baseVersion.entries()) if (version.get(actor) < counter) return undefined
    return encodeBundle(this.log.select((actor, last) => version.get(this.#actors.id(actor)) < last))
  }

  /** The changes of the log that a version includes. Throws `CORE_PRECONDITION_FAILED` for a version that is too old or unknown. */
  changesUpTo(version: VersionVector): Uint8Array[] {
    for (const [actor, counter] of this.baseVersion.entries()) {
      if (version.get(actor) < counter) refuse('CORE_PRECONDITION_FAILED', 'that version is older than the log')
    }
    for (const [actor, counter] of version.entries()) {
      if (this.#past.known(actor) < counter) refuse('CORE_PRECONDITION_FAILED', 'unknown version')
    }
    return this.log.select((actor, last) => last <= version.get(this.#actors.id(actor)))
  }

  /** The same for `to`, which `from` must precede. */
  changesBetween(from: VersionVector, to: VersionVector): Uint8Array[] {
    if (!['before', 'equal'].includes(from.compare(to))) {
      refuse('CORE_PRECONDITION_FAILED', 'the versions are not in order')
    }
    return this.changesUpTo(to)
  }
}

/** Applies changes to a document. Throws `CORE_PRECONDITION_FAILED` when one of them follows a missing change. */
export function replay(past: Replayed, changes: readonly Uint8Array[]): void {
  for (const bytes of changes) past.apply(bytes)
  if (past.missing().length > 0) refuse('CORE_PRECONDITION_FAILED', 'changes of that version are missing')
}

/** The patches of changes that are applied to a document. */
export function patchesOf(past: Replayed, changes: readonly Uint8Array[]): Patch[] {
  const patches: Patch[] = []
  past.subscribe((event) => {
    for (const patch of event.patches) patches.push(patch)
  })
  replay(past, changes)
  return patches
}

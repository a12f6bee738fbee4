/** A document's retained history: a base state and the log of changes since then. */

import { type ActorId, type ActorTable, chanceOf } from '../causality/actor.ts'
import { includes, VersionVector } from '../causality/version-vector.ts'
import { checksum32 } from '../codec/checksum.ts'
import { refuse } from '../errors.ts'
import type { Patch } from '../kernel/patch.ts'
import { SELF } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import { encodeBundle } from './bundle.ts'
import { ChangeLog } from './change-log.ts'
import type { DocEvent } from './doc-types.ts'
import type { Past } from './past.ts'
import type { Snapshot } from './snapshot.ts'

/** The placeholder actor for read-only documents, such as older versions. */
export const PAST_ACTOR: ActorId = 'past~----------------' as ActorId

/** An empty version that all documents share to save memory, because servers hold many small documents. */
const NOTHING = new VersionVector()

/** With the `history` option off, the log may grow to this multiple of the size of the base state. */
const LOG_PER_BASE = 8
/** Jitter on the log limit, as a fraction, so that one edit does not make all replicas compact at once. */
const SPREAD = 0.25

/** The part of a document that `replay` needs. */
interface Replayed {
  subscribe(listener: (event: DocEvent) => void): unknown
  apply(bytes: Uint8Array): { readonly waiting: number }
}

export class History {
  readonly log: ChangeLog = new ChangeLog()
  /** The snapshots and bundles that form the state before the log, in order. Empty if the log is complete. */
  base: readonly Uint8Array[] = []
  baseVersion: VersionVector = NOTHING
  readonly #actors: ActorTable
  readonly #past: Past
  readonly #whole: boolean
  /** This replica's jitter factor for the log size limits. */
  readonly #share: number
  /** The size in bytes at which the log is replaced by a snapshot. */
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

  /** Returns the base state and the log, as parts for `load`. */
  parts(): readonly Uint8Array[] {
    return this.log.count === 0 ? this.base : [...this.base, encodeBundle(this.log.select(() => true))]
  }

  /**
   * Whether a snapshot contains a fork of an actor's history. A fork is detectable only if both histories end at the
   * same dot, or if the log covers the snapshot's last dot. Undetected forks are merged.
   */
  contradicts({ actors, context, checks }: Snapshot): boolean {
    return actors.some((actor) => {
      const check = this.#checkAt(actor, context.prefix(actor))
      return check !== undefined && check !== checks[actor]
    })
  }

  /** Returns the checksum of the actor's change ending at `last`: `NaN` if there is none, undefined if unknown. */
  #checkAt(actor: number, last: number): number | undefined {
    const known = this.#past.context.prefix(actor)
    if (last === known) return this.#past.checks[actor] ?? 0
    if (last > known || last <= this.baseVersion.get(this.#actors.id(actor))) return undefined
    const change = this.log.find(actor, last)
    return change ? checksum32(change) : NaN
  }

  /** Estimates the size of a snapshot from the size of the base state. */
  get snapshotBytes(): number {
    return this.base.reduce((sum, part) => sum + part.length, 0)
  }

  /** Begins a new log after a base state that has the whole document. */
  restart(...base: readonly Uint8Array[]): void {
    this.base = base
    this.baseVersion = this.#past.version()
    this.log.truncate(0)
    if (this.#whole) return
    // Snapshots of large documents cost more, so take them less often.
    const wanted = Math.max(limits.recentLogBytesMax, LOG_PER_BASE * this.snapshotBytes)
    this.#logBytesMax = this.#share * Math.min(wanted, limits.logBytesMax)
  }

  /** Returns the changes not in `version` as one bundle, or undefined if the log does not go back that far. */
  changesSince(version: VersionVector): Uint8Array | undefined {
    if (!includes(version, this.baseVersion)) return undefined
    return encodeBundle(this.log.select((actor, last) => version.get(this.#actors.id(actor)) < last))
  }

  /** Returns the logged changes in `version`. Throws `CORE_PRECONDITION_FAILED` for a pruned or unknown version. */
  changesUpTo(version: VersionVector): Uint8Array[] {
    if (!includes(version, this.baseVersion))
      refuse('CORE_PRECONDITION_FAILED', explain('the version is older than the log'))
    if (!includes(this.#past.version(), version)) refuse('CORE_PRECONDITION_FAILED', explain('unknown version'))
    return this.log.select((actor, last) => last <= version.get(this.#actors.id(actor)))
  }
}

/** Applies changes to a document. Throws `CORE_PRECONDITION_FAILED` if a dependency is missing. */
export function replay(past: Replayed, changes: readonly Uint8Array[]): void {
  let waiting = 0
  for (const bytes of changes) waiting = past.apply(bytes).waiting
  if (waiting > 0) refuse('CORE_PRECONDITION_FAILED', explain('the version has missing changes'))
}

/** Applies changes to a document and returns the resulting patches. */
export function patchesOf(past: Replayed, changes: readonly Uint8Array[]): Patch[] {
  const patches: Patch[] = []
  past.subscribe((event) => {
    for (const patch of event.patches) patches.push(patch)
  })
  replay(past, changes)
  return patches
}

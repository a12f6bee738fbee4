/** Builds a replica's state from the stored document, its own unwritten edits, and those that closed pages left. */

import { type ActorId, type FieldSpecs, isSeedActor, openChange } from '@joinery/core'
import { type BareDoc, showsOnlySeed } from '@joinery/core/internal'
import { carry, updatesSince } from '../local/carry.ts'
import type { LoadedReplica } from '../local/load.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { beginsWithSeed, editIdOf, type LocalChange, localChange } from '../local/pending-changes.ts'
import { isRemoved, type StashedEdit } from '../local/records.ts'
import { baseOf, type RebuiltState, type ReplicaState } from '../local/replica-state.ts'
import { isOfNode } from '../local/unsent.ts'
import { describeEdits } from '../refusals/describe-edits.ts'
import { earliestBaseOf } from '../refusals/earliest-base.ts'
import { stateOf } from '../refusals/rebuild.ts'
import type { StashedEdits } from '../refusals/stashed-edits.ts'
import type { JoinSeeds } from './context.ts'

const ORPHANED = { code: 'incarnation_mismatch', message: 'depends on state that another tab discarded' } as const

interface MergeOptions {
  /** The replica has `moved` to this storage, or another tab has `replaced` the state, or the two have `diverged`. */
  readonly cause: 'moved' | 'replaced' | 'diverged'
  /** Defaults to the replica's actor. */
  readonly claim: ActorId | undefined
  /** Whether a subscription has caught up since the edits of closed pages were found. */
  readonly hasWaited: boolean
  readonly node: string
  readonly joinSeeds: JoinSeeds
}

interface Merged<S extends FieldSpecs> {
  readonly state: ReplicaState<S>
  /** The state with which to replace that one at once. */
  readonly replacement?: RebuiltState<S>
  /** The updates to append to the log. */
  readonly updates: readonly Uint8Array[]
  readonly stashed: readonly StashedEdit[]
  /** Whether edits of closed pages depend on changes that the server may still bring. */
  readonly waiting: boolean
  /** The edits that need no other copy once the result is written. */
  readonly settled: readonly LocalChange[]
}

export function mergeStored<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  refused: StashedEdits<S>,
  loaded: LoadedReplica,
  { cause, claim, hasWaited, node, joinSeeds }: MergeOptions,
): Merged<S> {
  const { state: current } = copy
  const { logged, own, later, settled } = unwrittenOf(copy, cause)
  const order = (logged.pending[0] ?? later[0])?.order ?? copy.nextOrder()
  const left = loaded.leftBehind.map((bytes) => localChange(bytes, copy.nextOrder(), 'made'))
  const stashedIds = new Set([...loaded.stashed, ...refused.edits].map(({ id }) => id))
  const ownIds = new Set(own.map(editIdOf))
  const edits = [
    ...(copy.extension?.replaceUnwritten(own, loaded.parts) ?? own),
    ...left.filter(
      (edit) => !stashedIds.has(editIdOf(edit)) && !ownIds.has(editIdOf(edit)) && !isRemoved(loaded.found, edit),
    ),
  ]

  const isContinued = (cause !== 'replaced' || loaded.head) && !showsOnlySeed(logged.doc)
  const origin = edits[0] && openChange(edits[0].bytes).header.incarnation
  const unconverted: StashedEdit[] = []
  const onOneSeed = (edits: readonly LocalChange[]) => (stored: BareDoc<S>) =>
    joinSeeds(copy, { stored, edits, removed: loaded.found?.removed ?? {} }, unconverted)
  const { updates, kept, failed } = carryAll()
  function carryAll(): ReturnType<typeof carry> {
    if (!isContinued && edits.length + loaded.importedUpdates.length === 0) return { updates: [], kept: [], failed: [] }
    const scratch = loaded.head
      ? copy.load(loaded.parts, copy.drawActor())
      : copy.empty(copy.drawActor(), isContinued ? logged.doc.incarnation : origin)
    // Without enough history the base includes pending edits, which another tab's replacement may have removed.
    const base = () => (cause === 'replaced' ? (baseOf(logged) ?? []) : earliestBaseOf(logged))
    const received = isContinued ? (updatesSince(logged, scratch.version()) ?? base()) : []
    return carry(scratch, node, [...received, ...loaded.importedUpdates], onOneSeed(edits))
  }

  const lost = new Set(failed.map(editIdOf))
  const parts = [...loaded.parts, ...updates, ...kept.map(({ bytes }) => bytes)]
  const [id, last] = claim ? [claim, 0] : [logged.actor.id, logged.doc.known(logged.actor.id)]
  const claimed = copy.load(parts, copy.drawActor(id))
  // Dots are never used twice. A replacement without content may be followed by the actor's changes from the server.
  const isGone = (edit: LocalChange) => edit.actor === id && (claimed.known(id) < edit.last || lost.has(editIdOf(edit)))
  const isComplete = claimed.known(id) >= last && !edits.some(isGone)
  // An actor that was drawn before the storage had told the device's id may be of another node.
  const doc = isComplete && isOfNode(id, node) ? claimed : copy.load(parts, copy.drawActor())

  const written = loaded.pending.map((bytes) => localChange(bytes, order, 'written'))
  const state = copy.begin(doc, doc.actor, [...written, ...kept])
  state.synced = parts.length > state.pending.length
  state.position = loaded.position
  if (cause !== 'replaced' && state.pending.length > 0) state.refusal = logged.refusal

  const isAdopted = failed.length > 0 && !state.synced && current.doc.incarnation !== copy.logged.doc.incarnation
  const added = [...written, ...edits].filter(({ actor, last }) => copy.logged.doc.known(actor) < last)
  const replacement = isAdopted && adoptAgain(copy, state, node, onOneSeed(added))
  if (replacement)
    return { state, replacement, updates, stashed: unconverted, waiting: false, settled: [...settled, ...left] }

  const orphans = failed.filter((edit) => !ownIds.has(editIdOf(edit)) && !isSeedActor(edit.actor))
  // Edits that are still without their dependencies after the server has sent everything will never get them.
  const isFinal = hasWaited && cause === 'diverged' && (current.remote?.state === 'live' || current.refusal)
  const waiting = orphans.length > 0 && !isFinal
  const described = () => [
    ...refused.describe(ORPHANED, logged),
    ...(later.length > 0 ? refused.describe(ORPHANED) : []),
    ...(waiting ? [] : describeEdits(copy.empty(copy.drawActor()), orphans, ORPHANED)),
  ]
  const stashed =
    lost.size > 0 ? described().flatMap((edit) => (lost.has(edit.id) ? { ...edit, ...ORPHANED } : [])) : []
  // A seed stays for the edits that wait, and for those of an open tab.
  const keepsSeeds = waiting || left.every(({ actor }) => isSeedActor(actor) && doc.known(actor) === 0)
  const held = new Set(waiting ? orphans.map(editIdOf) : [])
  const isHeld = (edit: LocalChange) => held.has(editIdOf(edit)) || (keepsSeeds && isSeedActor(edit.actor))
  return {
    state,
    updates,
    stashed: [...stashed, ...unconverted],
    waiting,
    settled: [...settled, ...left.filter((edit) => !isHeld(edit))],
  }
}

interface Unwritten<S extends FieldSpecs> {
  /** The state that the edits continue. */
  readonly logged: ReplicaState<S>
  readonly own: readonly LocalChange[]
  /** Those of `own` that were made after a void replacement. */
  readonly later: readonly LocalChange[]
  /** `own`, and the edits that they replace. */
  readonly settled: readonly LocalChange[]
}

function unwrittenOf<S extends FieldSpecs>(copy: LocalCopy<S>, cause: MergeOptions['cause']): Unwritten<S> {
  const { state: current } = copy
  const isUnwritten = (edit: LocalChange) => cause === 'moved' || edit.state === 'made' || copy.ahead.has(edit)
  const before = copy.logged.pending
  // An unwritten replacement is void, but not the edits that were made before and after it. One that has moved edits to
  // the server's seed stands if no other tab can have them.
  const stands = cause === 'moved' || (current.synced && beginsWithSeed(before) && before.every(isUnwritten))
  const logged = stands ? current : copy.logged
  const later = current.pending.filter(({ order }) => logged !== current && order > (logged.pending.at(-1)?.order ?? 0))
  const own = [...logged.pending.filter(isUnwritten), ...later]
  return { logged, own, later, settled: [...(stands ? before : []), ...own] }
}

/**
 * Edits that were made in the server's incarnation do not fit a log that is still in the device's own. Returns the
 * unwritten state with the edits that other tabs have added, unless one of those does not fit.
 */
function adoptAgain<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  { actor }: ReplicaState<S>,
  node: string,
  added: (doc: BareDoc<S>) => readonly LocalChange[],
): RebuiltState<S> | undefined {
  const { state: adopted } = copy
  const base = baseOf(adopted)
  if (!base?.length) return undefined
  const pending = adopted.pending.map(({ bytes, order }) => localChange(bytes, order, 'made'))
  const { kept, failed } = carry(stateOf(copy, copy.drawActor(), base, pending).doc, node, [], added)
  const renumbered = kept.map(({ bytes }) => localChange(bytes, copy.nextOrder(), 'made'))
  return failed.length > 0 ? undefined : stateOf(copy, actor, base, [...pending, ...renumbered])
}

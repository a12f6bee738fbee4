/**
 * Renames branches in a snapshot: everything that an actor wrote after a given dot moves to another actor. This lets a
 * host keep both histories of a forked actor, for example after a disk was copied. It is a separate entry point, so
 * that other applications do not load it.
 *
 * Renaming commutes with merging snapshots. Counters have no dots: their totals keep the original actor, and the larger
 * total of the two histories wins.
 */
import type { ActorId } from './causality/actor.ts'
import { dotActor, dotCounter, packDot } from './causality/dot.ts'
import { DotPrefixes } from './causality/dot-prefixes.ts'
import { HybridClock } from './causality/hybrid-clock.ts'
import { PAST_ACTOR } from './document/history.ts'
import type { PastState } from './document/past.ts'
import { encodeSnapshot, readSnapshot } from './document/snapshot.ts'
import { refuse } from './errors.ts'
import { Decoder } from './kernel/codec.ts'
import type { State } from './kernel/contract.ts'
import { blockFormat } from './kernel/frame.ts'
import * as $ from './kernel/members.ts'
import { Site } from './kernel/site.ts'
import { copyBody } from './renaming/bodies.ts'
import { extensions } from './revocable/renaming.ts'

/** Everything that an actor wrote after a given dot. */
export interface Branch {
  /** The actor whose history is split. */
  readonly actor: ActorId
  /** The last counter before the branch; `check` is that change's checksum. Set both to 0 to rename every dot. */
  readonly after: number
  /** The checksum of the actor's last change before the branch. */
  readonly check: number
  /** The actor that takes over the branch, with the same counters. It must not have written anything yet. */
  readonly heir: ActorId
}

/**
 * Returns the snapshot with its branches renamed. Throws `CORE_DECODE_*`, and `CORE_PRECONDITION_FAILED` if a new actor
 * already has changes.
 * @param incarnation the incarnation of the result. Defaults to that of the snapshot.
 */
export function renameBranches(snapshot: Uint8Array, branches: readonly Branch[], incarnation?: string): Uint8Array {
  // Nothing is written with this `Site`, so give it a placeholder actor that cannot occur in the snapshot.
  const site = new Site({ id: PAST_ACTOR, clock: new HybridClock(() => 0) }, false)
  const before = readSnapshot(snapshot, site)
  site.format = blockFormat(snapshot)
  const { actors, context, reserved, reader } = before
  const renamed = new Map<number, Renamed>()
  for (const { actor, after, check, heir } of branches) {
    const index = site.actors.intern(heir)
    if (context.prefix(index) > 0) refuse('CORE_PRECONDITION_FAILED', 'the new actor is already in use')
    renamed.set(site.actors.intern(actor), { after, check, index })
  }
  const rename = (dot: number): number => {
    const to = renamed.get(dotActor(dot))
    return to === undefined || dotCounter(dot) <= to.after ? dot : packDot(to.index, dotCounter(dot))
  }
  const named = new Set([...actors, ...[...renamed.values()].map(({ index }) => index)])
  const input = new Decoder(reader, site, {
    actors,
    context,
    claim: context,
    reserved,
    ownLast: 0,
    format: site.format,
  })
  const state: State = {
    [$.place]: { site },
    [$.refersTo]: (actor) => named.has(actor),
    [$.writeState](out) {
      copyBody({ input, out, rename, extensions })
      reader.finish()
    },
  }
  return encodeSnapshot(state, incarnation ?? before.incarnation, renamePast(before, actors, renamed), snapshot.length)
}

interface Renamed {
  readonly after: number
  readonly check: number
  readonly index: number
}

function renamePast(past: PastState, actors: readonly number[], renamed: ReadonlyMap<number, Renamed>): PastState {
  const context = new DotPrefixes()
  const checks: number[] = []
  const heads = new Set<number>()
  const know = (actor: number, counter: number, check: number): void => {
    context.advance(actor, counter)
    checks[actor] = check
  }
  for (const actor of actors) {
    const [last, check] = [past.context.prefix(actor), past.checks[actor] ?? 0]
    const to = renamed.get(actor)
    const isRenamed = to !== undefined && to.after < last
    if (isRenamed) {
      know(actor, to.after, to.check)
      know(to.index, last, check)
    } else know(actor, last, check)
    // The renamed branch comes after the original actor's changes, so it replaces that actor as a head.
    if (past.heads.has(actor)) heads.add(isRenamed ? to.index : actor)
  }
  return { context, reserved: past.reserved, checks, heads, timeMicros: past.timeMicros }
}

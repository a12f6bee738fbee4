/** Puts the parts of a document into causal order. It reads only headers and version vectors. */
import {
  type ActorId,
  type ChangeHeader,
  type ChangeRecord,
  type Dot,
  type FieldSpecs,
  VersionVector,
} from '@joinery/core'
import { type BareDoc, pushTo, reachOf, reservedIn } from '@joinery/core/internal'
import type { Part, Snapshot } from './parts.ts'

/** Returns the last counter of an actor. */
export type Known = (actor: ActorId) => number

/** A change or snapshot to apply. */
export interface Step {
  readonly bytes: Uint8Array
  readonly part: Part
}

export interface Replay {
  readonly steps: readonly Step[]
  /** The version after the steps. */
  readonly known: Known
}

export const lastOf = ({ first, length }: ChangeHeader): number => first + length - 1

export function includes(known: Known, version: VersionVector): boolean {
  return [...version.entries()].every(([actor, last]) => known(actor) >= last)
}

export function includesPart(known: Known, part: Part): boolean {
  if (part.kind === 'snapshot') return includes(known, part.version)
  return part.records.every(({ header }) => known(header.actor) >= lastOf(header))
}

/** Returns a version without `records` and the later changes of their authors. */
export function versionBefore(version: VersionVector, records: readonly ChangeRecord[]): VersionVector {
  const counters = new Map(version.entries())
  for (const { header } of records)
    counters.set(header.actor, Math.min(counters.get(header.actor) ?? 0, header.first - 1))
  return new VersionVector(counters)
}

/** Counts the operations in a snapshot. A snapshot that includes another one has at least as many. */
export function weightOf({ version }: Pick<Snapshot, 'version'>): number {
  return [...version.entries()].reduce((sum, [, last]) => sum + last, 0)
}

/**
 * Returns the steps that lead on from the document `from`, but not beyond `upTo`. A snapshot is used only if the
 * changes and smaller snapshots do not reach it, so a wrong one has no effect while the history that it replaces
 * exists. Stand-ins take the place of a dependency only if neither has it.
 */
export function replay<S extends FieldSpecs>(
  parts: readonly Part[],
  { from, upTo }: { from?: BareDoc<S>; upTo?: VersionVector } = {},
): Replay {
  const reached = new Map<ActorId, number>()
  const known: Known = (actor) => reached.get(actor) ?? from?.known(actor) ?? 0
  const reserved = new Map<ActorId, number>()
  const reserve = ({ actor, counter }: Dot) => reserved.set(actor, Math.max(counter, reserved.get(actor) ?? 0))
  const reach: Known = (actor) => Math.max(known(actor), reserved.get(actor) ?? 0, from ? reachOf(from, actor) : 0)
  const limit: Known = (actor) => upTo?.get(actor) ?? Infinity
  const queues = queuesOf(parts)
  const steps: Step[] = []

  function advance(actor: ActorId, queue: Queued[], met: Known): void {
    for (let next = queue.at(-1); next !== undefined; queue.pop(), next = queue.at(-1)) {
      const { header } = next
      if (lastOf(header) <= known(actor)) continue
      const isBlocked = header.first > known(actor) + 1 || header.deps.some((dep) => met(dep.actor) < dep.counter)
      if (isBlocked || lastOf(header) > limit(actor)) return
      steps.push(next)
      reached.set(actor, lastOf(header))
      if (header.standsFor) reserve(header.standsFor)
    }
    queues.delete(actor)
  }
  function advanceAll(met = known): void {
    for (let count = -1; count < steps.length;) {
      count = steps.length
      for (const [actor, queue] of queues) advance(actor, queue, met)
    }
  }

  advanceAll()
  for (const part of parts.filter((each) => each.kind === 'snapshot').sort((a, b) => weightOf(a) - weightOf(b))) {
    if (includes(known, part.version) || !includes(limit, part.version)) continue
    steps.push({ bytes: part.bytes, part })
    for (const [actor, last] of part.version.entries()) reached.set(actor, Math.max(known(actor), last))
    for (const dot of reservedIn(part.bytes)) reserve(dot)
    advanceAll()
  }
  advanceAll(reach)
  return { steps, known }
}

interface Queued extends Step {
  readonly header: ChangeHeader
}

/** Returns the changes of each actor, the first one last. */
function queuesOf(parts: readonly Part[]): Map<ActorId, Queued[]> {
  const queues = new Map<ActorId, Queued[]>()
  for (const part of parts) {
    if (part.kind === 'snapshot') continue
    for (const { header, bytes } of part.records) pushTo(queues, header.actor, { header, bytes, part })
  }
  for (const queue of queues.values()) queue.sort((a, b) => b.header.first - a.header.first)
  return queues
}

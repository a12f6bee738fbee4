/**
 * Forwards edits where no server orders the log. Repairs form numbered rounds, each by an actor of its own. A round
 * covers its causal past, so the caller must ensure that only one round of each number takes effect.
 */
import { type ActorId, actorId, type ReplicaId, replicaOf } from '../../causality/actor.ts'
import type { HybridClock } from '../../causality/hybrid-clock.ts'
import { BareDoc, loadBareDoc } from '../../document/bare-doc.ts'
import { openChange } from '../../document/change.ts'
import type { TypeTable } from '../../kernel/container.ts'
import * as $ from '../../kernel/members.ts'
import * as tags from '../../types/tag-numbers.ts'
import { type ForwardOptions, forwardEdits } from './forward.ts'
import { pastIn, typesOfDoc, type Work } from './replay.ts'

const REPAIR = 'joinery:repair' as ReplicaId

interface RoundOptions extends Pick<ForwardOptions, 'parts' | 'changes' | 'onError'> {
  /** A document that supports the types to use. */
  readonly like: Pick<BareDoc, 'find'>
  readonly incarnation: string
  readonly clock: HybridClock
  /** The random part of the round's actor id. */
  readonly epoch: Uint8Array
}

export interface Round {
  /** The number of earlier rounds. */
  readonly number: number
  /** Empty if no edit is missing. */
  readonly changes: readonly Uint8Array[]
  /** Whether a deleted copy may lack edits, so that restoring it needs another round. */
  readonly isWaiting: boolean
}

/** The types that can contain a list. */
const CONTAINERS: readonly number[] = [tags.rga, tags.ormap, tags.struct, tags.tree]

const isRepair = (actor: ActorId): boolean => replicaOf(actor) === REPAIR
const isByRepair = (change: Uint8Array): boolean => isRepair(openChange(change).header.actor)

/**
 * Computes the next round from `changes`, which may be in any causal order. It is empty if a list may have content of
 * an unknown type, because a round would cover the edits of that content without repeating them.
 */
export function* nextRound(options: RoundOptions): Work<Round> {
  const { incarnation, clock, epoch, onError } = options
  const actor = { id: actorId(REPAIR, epoch), clock }
  const parts = [new BareDoc({ actor, incarnation }).snapshot(), ...options.parts]
  const log = orderByRounds(options.changes)
  let isReadable = true
  const types: TypeTable = (tag, place) => {
    const container = typesOfDoc(options.like)(tag, place)
    if (!container && (place.parent?.[$.place].parent || CONTAINERS.includes(tag))) isReadable = false
    return container
  }
  const doc = loadBareDoc(parts, { actor, types, keepUnknownTypes: true })
  for (const change of log) {
    doc.apply(change)
    yield
  }
  const number = [...doc.version().entries()].filter(([id]) => isRepair(id)).length
  const forwarded = log.map(isByRepair)
  const firstNew = forwarded.lastIndexOf(true) + 1
  const changes: Uint8Array[] = []
  if (!isReadable) return { number, changes, isWaiting: false }
  // `forwardEdits` requires a new change.
  if (firstNew === log.length) return { number, changes, isWaiting: firstNew > 0 }
  const { isWaiting } = yield* forwardEdits(doc, {
    parts,
    changes: log,
    firstNew,
    isForwarded: (index) => forwarded[index] === true,

    onChange: (change) => changes.push(change),
    onError,
  })
  return { number, changes, isWaiting }
}

/** Puts each round directly after its causal past, where it would be in a server's log. */
function orderByRounds(changes: readonly Uint8Array[]): Uint8Array[] {
  const headers = changes.map((change) => openChange(change).header)
  const order = new Set<number>()
  for (const [index, { actor }] of headers.entries()) {
    if (isRepair(actor)) for (const each of [...pastIn(headers, index)].reverse()) order.add(each)
  }
  for (const index of changes.keys()) order.add(index)
  return Array.from(order, (index) => changes[index] as Uint8Array)
}

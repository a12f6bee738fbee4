/** Decides whether a copy of a document includes an earlier state. Specified in docs/protocol/tokens.md. */
import { replicaOf, type SchemaDoc } from '@joinery/core'
import { historiesOf } from '../documents/histories.ts'
import { successorOf } from '../documents/peer-deletions.ts'
import { hadSeen, readTombstone } from '../documents/tombstone.ts'
import { ChainedHistories } from '../forks/rename/chained-histories.ts'
import type { Boundary } from '../messages/boundaries.ts'
import type { FrontierEntry } from '../messages/messages.ts'

/** A state of one document. */
export interface Mark {
  readonly document: string
  readonly incarnation: number
  /** The changes on which no other change depends. Empty if the incarnation was deleted. */
  readonly heads: readonly FrontierEntry[]
}

/** What a node has of one document. */
interface Copy {
  readonly document: string
  /** The current incarnation or, if there is none, the one that the next write would create. */
  readonly incarnation: number
  readonly doc: SchemaDoc | undefined
  readonly tombstones: ReadonlyMap<number, Uint8Array | undefined>
}

/** Returns the state of a document. One without changes does not exist yet, so its predecessor's deletion counts. */
export function markOf(document: string, doc: SchemaDoc): Mark {
  const heads = doc.heads().map(({ actor }) => ({ actor, counter: doc.known(actor), check: doc.checkOf(actor) }))
  return { document, incarnation: Number(doc.incarnation) - (heads.length === 0 ? 1 : 0), heads }
}

export function includesMark(copy: Copy, { incarnation, heads }: Mark): boolean {
  if (heads.length === 0) return copy.incarnation > incarnation
  return copy.incarnation >= incarnation && heads.every((head) => includesChange(copy, incarnation, head))
}

/** Follows a change through the incarnations: each deletion either had seen it or causes it to be carried over. */
function includesChange(copy: Copy, from: number, change: FrontierEntry): boolean {
  let entry = change
  for (let incarnation = from; incarnation < copy.incarnation; incarnation += 1) {
    const tombstone = copy.tombstones.get(incarnation)
    if (tombstone !== undefined && wasDeleted(tombstone, entry)) return true
    entry = { ...entry, actor: successorOf(entry.actor, { document: copy.document, incarnation: `${incarnation}` }) }
  }
  const { doc } = copy
  const histories = doc && historiesOf.get(doc)
  if (doc === undefined || histories === undefined) return false
  if (doc.known(entry.actor) >= entry.counter && !histories.differs(entry)) return true
  if (!(histories instanceof ChainedHistories)) return false
  return ofSameNode(doc.chain(), entry).some(({ actor }) => hasBoundary(histories.boundaries(actor), entry))
}

function wasDeleted(tombstone: Uint8Array, entry: FrontierEntry): boolean {
  return hadSeen(tombstone, [entry]) || hasBoundary(ofSameNode(readTombstone(tombstone)?.seen ?? [], entry), entry)
}

/** Returns the actors that may hold a change after a fork. Renaming keeps its node name, counter and check. */
function ofSameNode(frontier: readonly FrontierEntry[], { actor, counter }: FrontierEntry): FrontierEntry[] {
  return frontier.filter((other) => other.counter >= counter && replicaOf(other.actor) === replicaOf(actor))
}

function hasBoundary(boundaries: readonly Boundary[], { counter, check }: Boundary): boolean {
  return boundaries.some((each) => each.counter === counter && each.check === check)
}

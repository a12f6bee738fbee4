/**
 * Recovers lost changes after the server was restored from a backup. One client sends a snapshot of the document as it
 * last received it. That covers all authors' changes, so their clients do not have to reconnect.
 *
 * The snapshot is stored as one log entry. Until that entry is compacted, catching up across it requires loading the
 * document or sending a snapshot.
 */
import { type ActorId, type Doc, isReservedActor, openSnapshot, replicaOf, specOf } from '@joinery/core'
import { type From, type Principal, ROOT_FIELD, SessionRefusal } from '@joinery/sync'
import type { DocumentType } from '../types.ts'
import { type Arrivals, SERVER } from './arrivals.ts'
import type { Arrived } from './attributes.ts'
import { hasRivalMigration } from './lost-migrations.ts'

/** How long to wait for a client that was asked to resend lost changes. */
const TURN_MS = 5_000

/** Lets one client at a time resend lost changes, which can be large and are the same for most clients. */
export class RecoveryTurn {
  /** The authors listed in a client's copy of the document. Set only if the document is missing from the store. */
  lostAuthors: readonly ActorId[] | undefined
  /** Whether a client's copy proves that the missing document was once stored on a server. */
  hasCopy = false
  /** Senders that have a copy of the missing document but were not its owners. */
  readonly #guests = new Set<string>()
  /** The deadline for the client that is currently resending; undefined if no client is. */
  #endsMs: number | undefined
  /** Set after a client misses its deadline. All clients may then try at once. */
  #isFree = false

  /** Tries to give a client its turn to resend lost changes. Returns false during another client's turn. */
  begin(nowMs: number): boolean {
    if (this.#endsMs !== undefined && nowMs >= this.#endsMs) this.#isFree = true
    if (this.#isFree) return true
    if (this.#endsMs !== undefined) return false
    this.#endsMs = nowMs + TURN_MS
    return true
  }

  /** Records a client's version vector for a missing document. Ignores seeds, which every client creates locally. */
  missing(principal: Principal, { entries, owns }: Extract<From, { by: 'vector' }>): void {
    const authors = entries.filter(([, counter]) => counter > 0).map(([author]) => author as ActorId)
    const lost = authors.filter((actor) => !isReservedActor(actor))
    this.hasCopy ||= lost.length > 0
    if (owns || authors.length === 0) this.#guests.delete(senderOf(principal))
    else this.#guests.add(senderOf(principal))
    // Once `lostAuthors` includes a server actor, keep it: another client's older copy may lack that actor.
    if (lost.length > 0 && !this.lostAuthors?.some((actor) => isServerActor(actor))) this.lostAuthors = lost
  }

  /** Returns whether a principal is recovering someone else's document, and so must not become its owner. */
  isGuest(principal: Principal): boolean {
    return this.#guests.size > 0 && this.#guests.has(senderOf(principal))
  }

  /** Ends the current client's turn. Call this when the lost changes have been recovered. */
  end(): void {
    this.#endsMs = undefined
    this.#isFree = false
  }
}

const senderOf = ({ node, subject = '' }: Principal): string => `${node} ${subject}`

/**
 * Returns whether an actor belongs to a server. Updates to grants and invitations are logged as empty changes by a
 * server actor, so if all recovered changes are by clients, no such update was lost. In a snapshot, these updates are
 * indistinguishable from HTTP writes.
 */
export function isServerActor(actor: ActorId, arrivals?: Arrivals): boolean {
  return replicaOf(actor) === SERVER || arrivals?.ownerOf(actor) === SERVER
}

/** Whether a device is among the authors of a snapshot. */
export function hasWritten(snapshot: Uint8Array, node: string): boolean {
  return [...openSnapshot(snapshot).version.entries()].some(([actor]) => replicaOf(actor) === node)
}

export interface RecoveryRules {
  readonly type: DocumentType
  /** The latest timestamp that a snapshot may contain. */
  readonly timeMaxMicros: number
}

/** Merges a snapshot and returns the new dots. Throws `SessionRefusal` or `CoreError` without changing `doc`. */
export function recover(doc: Doc, snapshot: Uint8Array, { type, timeMaxMicros }: RecoveryRules): readonly Arrived[] {
  const { incarnation, version, fields } = openSnapshot(snapshot)
  if (incarnation !== doc.incarnation) {
    throw new SessionRefusal('incarnation_mismatch', 'the snapshot belongs to another incarnation of the document')
  }
  if (type !== 'doc' && !fields.every(({ name, tag }) => name === ROOT_FIELD && tag === specOf(type).tag)) {
    throw new SessionRefusal(
      'schema_mismatch',
      `a document of type "${type}" must have a single root field of that type`,
    )
  }
  const arrived: Arrived[] = []
  for (const [actor, last] of version.entries()) {
    const known = doc.known(actor)
    if (last > known) arrived.push([actor, known + 1, last])
  }
  const authors = arrived.map(([actor]) => actor)
  if (hasRivalMigration(doc, authors)) throw new SessionRefusal('forked', 'the document has a conflicting migration')
  // Skip a snapshot with nothing new, because applying it costs as much as loading the document.
  if (arrived.length > 0) doc.apply(snapshot, { timeMaxMicros })
  return arrived
}

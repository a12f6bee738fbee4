/**
 * Recovery after this server was restored from a backup. A client sends the document as it had received it from here, as one snapshot. It contains the changes
 * of all authors since the backup, so other clients need not come back for them.
 *
 * The snapshot is one entry of the log. Until that part of the log is compacted, reading changes across it means loading the document, or sending a snapshot.
 */
import { type ActorId, type Doc, isReservedActor, openSnapshot, replicaOf, specOf } from '@joinery/core'
import { type From, type Principal, ROOT_FIELD, SessionRefusal } from '@joinery/sync'
import type { DocumentType } from '../types.ts'
import { type Arrivals, SERVER } from './arrivals.ts'
import type { Arrived } from './attributes.ts'
import { hasRivalMigration } from './lost-migrations.ts'

/** How long to wait for a client that was asked to bring something back. */
const TURN_MS = 5_000

/** Lets one client at a time bring something back: that can be as large as the document, and most clients have the same. */
export class RecoveryTurn {
  /** Authors whose changes a client had received, of a document that is missing here; undefined if no client has any. */
  lostAuthors: readonly ActorId[] | undefined
  /** Whether a client has a copy of the missing document that a server had stored. */
  hasCopy = false
  /** Senders that have a copy of the missing document, and did not own it. */
  readonly #guests = new Set<string>()
  /** The end of the current recovery turn; undefined if there is none. */
  #endsMs: number | undefined
  /** A turn ended without result. Then all clients may try at once. */
  #isFree = false

  /** Returns false while another client has the turn. */
  begin(nowMs: number): boolean {
    if (this.#endsMs !== undefined && nowMs >= this.#endsMs) this.#isFree = true
    if (this.#isFree) return true
    if (this.#endsMs !== undefined) return false
    this.#endsMs = nowMs + TURN_MS
    return true
  }

  /** A client says what it had received of a missing document. Seeds are made on each device. */
  missing(principal: Principal, { entries, owns }: Extract<From, { by: 'vector' }>): void {
    const authors = entries.filter(([, counter]) => counter > 0).map(([author]) => author as ActorId)
    const lost = authors.filter((actor) => !isReservedActor(actor))
    // Earlier clients do not say what they owned. The only author of a document has created it.
    const isOnlyAuthor = lost.every((actor) => replicaOf(actor) === principal.node)
    const isOwner = owns ?? isOnlyAuthor
    // They may also count their unsent changes.
    this.hasCopy ||= lost.length > 0 && (owns !== undefined || !isOnlyAuthor)
    if (isOwner || authors.length === 0) this.#guests.delete(senderOf(principal))
    else this.#guests.add(senderOf(principal))
    // An older copy must not hide that a server had written.
    if (lost.length > 0 && !this.lostAuthors?.some((actor) => isServerActor(actor))) this.lostAuthors = lost
  }

  /** Whether a principal would bring back somebody else's document, and so does not become its owner. */
  isGuest(principal: Principal): boolean {
    return this.#guests.size > 0 && this.#guests.has(senderOf(principal))
  }

  /** Changes were brought back. */
  end(): void {
    this.#endsMs = undefined
    this.#isFree = false
  }
}

const senderOf = ({ node, subject = '' }: Principal): string => `${node} ${subject}`

/**
 * Whether an actor is a server's. Each change of grants or invitations is an empty change of such an actor, so none
 * was lost where only changes of clients come back. A snapshot does not tell those changes from writes over HTTP.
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
  /** Refuses snapshots with later times. */
  readonly timeMaxMicros: number
}

/** Merges a snapshot, and returns the dots that were missing here. Throws `SessionRefusal`, `CoreError`, and then nothing has changed. */
export function recover(doc: Doc, snapshot: Uint8Array, { type, timeMaxMicros }: RecoveryRules): readonly Arrived[] {
  const { incarnation, version, fields } = openSnapshot(snapshot)
  if (incarnation !== doc.incarnation) {
    throw new SessionRefusal('incarnation_mismatch', 'the snapshot belongs to another incarnation of the document')
  }
  if (type !== 'doc' && !fields.every(({ name, tag }) => name === ROOT_FIELD && tag === specOf(type).tag)) {
    throw new SessionRefusal('schema_mismatch', `a document of type "${type}" has one root field of that type`)
  }
  const arrived: Arrived[] = []
  for (const [actor, last] of version.entries()) {
    const known = doc.known(actor)
    if (last > known) arrived.push([actor, known + 1, last])
  }
  const authors = arrived.map(([actor]) => actor)
  if (hasRivalMigration(doc, authors)) throw new SessionRefusal('forked', 'the document has been migrated again')
  // Reading the snapshot costs as much as loading the document.
  if (arrived.length > 0) doc.apply(snapshot, { timeMaxMicros })
  return arrived
}

/** Actor ownership: who may write as an actor, and which author is reported for its changes. */
import {
  type Change,
  type Doc,
  isMigration,
  isReservedActor,
  isSeed,
  isSeedActor,
  isSnapshot,
  openChange,
  replicaOf,
} from '@joinery/core'
import { type AuthorBoard, type LogEntry, type Principal, SessionRefusal } from '@joinery/sync'
import { type Arrivals, SERVER } from './arrivals.ts'
import { authorNameOf } from './attributes.ts'
import { hasRivalMigration } from './lost-migrations.ts'

/**
 * Rejects a change whose actor does not belong to the sender. This runs before the history checks, so that a change
 * sent under another client's actor cannot cause a `forked` refusal. Anyone may send seeds and migrations.
 */
export function checkAuthor(change: Change, { node, subject }: Principal, arrivals: Arrivals): void {
  const { actor, standsFor } = change.header
  // Only the changes of clients are provisional.
  if (standsFor && (isReservedActor(standsFor.actor) || arrivals.ownerOf(standsFor.actor) === SERVER))
    refuse('a change can stand in only for that of a client')
  if (isReservedActor(actor)) {
    if (!isSeed(change) && !isMigration(change)) refuse('this actor id is reserved for seeds and migrations')
    return
  }
  if (replicaOf(actor) !== node) refuse('a change must be sent by the node that made it')
  const owner = arrivals.ownerOf(actor)
  if (owner === SERVER) refuse('this actor id is reserved for changes made by a server')
  if (owner !== undefined && owner !== subject) {
    refuse(
      'the changes on this device belong to another user, or to a user who was erased: use separate storage for each user, and new storage after an erasure',
    )
  }
}

/** Records the sender of an actor's first change as the actor's owner. */
export function bindAuthor({ header: { actor } }: Change, { subject }: Principal, arrivals: Arrivals): void {
  if (subject !== undefined && !isReservedActor(actor)) arrivals.bind(actor, subject)
}

/** Rejects a migration that has already run with a different result, since applying both would duplicate data. */
export function checkMigration({ header: { actor } }: Change, doc: Doc): void {
  if (hasRivalMigration(doc, [actor])) throw new SessionRefusal('forked', 'the document has already been migrated')
}

export function checkSeed({ header: { actor } }: Change, doc: Doc): void {
  if (isSeedActor(actor) && [...doc.version().entries()].some(([other]) => isSeedActor(other)))
    throw new SessionRefusal('forked', 'the document already has a seed')
}

/** Records the authors of the given log entries. */
export function nameAuthors(board: AuthorBoard, entries: readonly LogEntry[]): void {
  for (const entry of entries) {
    const who = authorNameOf(entry) ?? ''
    // Skip decoding changes as long as all authors are anonymous.
    if ((who === '' && board.count === 0) || isSnapshot(entry.change)) continue
    const { actor, first } = openChange(entry.change).header
    board.add({ actor, first, who })
  }
}

function refuse(reason: string): never {
  throw new SessionRefusal('permission_denied', reason)
}

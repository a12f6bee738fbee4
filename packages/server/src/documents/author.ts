/** Whose the actors of a document are: who may write as one, and what others are told of its changes. */
import {
  type Change,
  type Doc,
  isMigration,
  isReservedActor,
  isSeed,
  isSnapshot,
  openChange,
  replicaOf,
} from '@joinery/core'
import { type AuthorBoard, type LogEntry, type Principal, SessionRefusal } from '@joinery/sync'
import { type Arrivals, SERVER } from './arrivals.ts'
import { authorNameOf } from './attributes.ts'
import { hasRivalMigration } from './lost-migrations.ts'

/**
 * Refuses a change that is not the sender's, before anything is said of the actor's history: nobody is told `forked` because of somebody else.
 * Seeds and migrations are everybody's.
 */
export function checkAuthor(change: Change, { node, subject }: Principal, arrivals: Arrivals): void {
  const { actor } = change.header
  if (isReservedActor(actor)) {
    if (!isSeed(change) && !isMigration(change))
      refuse('nothing but a seed or a migration is written under the name of one')
    return
  }
  if (replicaOf(actor) !== node) refuse('a change is sent by the node that made it')
  const owner = arrivals.ownerOf(actor)
  if (owner === SERVER) refuse('only a server writes under this actor')
  if (owner !== undefined && owner !== subject) {
    refuse(
      'the changes of this device belong to somebody else, or to a person who was erased: give each person a storage of their own, and a new one after an erasure',
    )
  }
}

/** Remembers to whom an actor belongs from its first change on. */
export function bindAuthor({ header: { actor } }: Change, { subject }: Principal, arrivals: Arrivals): void {
  if (subject !== undefined && !isReservedActor(actor)) arrivals.bind(actor, subject)
}

/** Refuses a migration that the document has taken already, with another outcome: what both add would be there twice. */
export function checkMigration({ header: { actor } }: Change, doc: Doc): void {
  if (hasRivalMigration(doc, [actor])) throw new SessionRefusal('forked', 'the document has been migrated')
}

/** Takes note of who made the changes of these entries. */
export function nameAuthors(board: AuthorBoard, entries: readonly LogEntry[]): void {
  for (const entry of entries) {
    const who = authorNameOf(entry) ?? ''
    // Where nobody has a name, no change need be read.
    if ((who === '' && board.count === 0) || isSnapshot(entry.change)) continue
    const { actor, first } = openChange(entry.change).header
    board.add({ actor, first, who })
  }
}

function refuse(reason: string): never {
  throw new SessionRefusal('permission_denied', reason)
}

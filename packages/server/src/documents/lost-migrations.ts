/**
 * Handles migrations that a client has and this server has lost. If the document is migrated again from another state,
 * merging both results would duplicate data. The server's result wins, and the client sets its copy aside.
 */
import { type ActorId, type Doc, isMigrationActor, isSnapshot, openChange, replicaOf } from '@joinery/core'
import type { From, LogEntry } from '@joinery/sync'
import { arrivedWith } from './attributes.ts'
import type { FoundDocument } from './loaded-document.ts'
import { actorOf } from './session-refusal.ts'

const CLAIMS_MAX = 1_000

const areRivals = (one: ActorId, other: ActorId): boolean => one !== other && replicaOf(one) === replicaOf(other)

/** Returns whether `authors` includes a migration that the document has applied with a different result. */
export function hasRivalMigration(doc: Doc, authors: readonly ActorId[]): boolean {
  const lacking = authors.filter((actor) => isMigrationActor(actor) && doc.known(actor) === 0)
  if (lacking.length === 0) return false
  const taken = new Set([...doc.version().entries()].map(([actor]) => replicaOf(actor)))
  return lacking.some((actor) => taken.has(replicaOf(actor)))
}

/** Returns the migration actors in a client's version vector. Clients that send a position have no lost migrations. */
function migrationsOf(from: From): ActorId[] {
  if (from.by !== 'vector') return []
  return from.entries.flatMap(([actor, counter]) => (counter > 0 ? [actorOf(actor)] : [])).filter(isMigrationActor)
}

/** Returns whether the client and the server ran the same migration with different results, which prevents merging. */
export async function isMigratedAgain(from: From, { head, opened, load }: FoundDocument): Promise<boolean> {
  const migrations = migrationsOf(from)
  if (migrations.length === 0 || from.by === 'nothing' || from.incarnation !== head.incarnation) return false
  const { doc } = opened ?? (await load()) ?? {}
  return doc !== undefined && hasRivalMigration(doc, migrations)
}

/** Tracks the migrations of subscribers that hold lost changes, to avoid sending them a conflicting migration. */
export class ClaimedMigrations {
  readonly #actors = new Set<ActorId>()

  get isEmpty(): boolean {
    return this.#actors.size === 0
  }

  add(from: From): void {
    for (const actor of migrationsOf(from)) if (this.#actors.size < CLAIMS_MAX) this.#actors.add(actor)
  }

  clear(): void {
    this.#actors.clear()
  }

  isRivalledBy(entries: readonly LogEntry[]): boolean {
    if (this.isEmpty) return false
    const arrived = entries.flatMap(authorsOf).filter(isMigrationActor)
    return arrived.some((actor) => [...this.#actors].some((claimed) => areRivals(actor, claimed)))
  }
}

function authorsOf(entry: LogEntry): ActorId[] {
  if (isSnapshot(entry.change)) return arrivedWith(entry).map(([actor]) => actor)
  return [openChange(entry.change).header.actor]
}

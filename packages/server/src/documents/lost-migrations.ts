/**
 * Keeps a copy with lost changes from merging with the server's if their migrations differ. If both have run one with
 * different results, merging would duplicate data: the client sets its copy aside, unless nobody has built on the
 * server's. If only one has run it, an owner's device converts the edits of the other.
 */
import {
  type ActorId,
  type Doc,
  isMigrationActor,
  isSnapshot,
  openChange,
  replicaOf,
  VersionVector,
} from '@joinery/core'
import { includes, isMigratedFurther, needsConversion } from '@joinery/core/internal'
import { type From, type LogEntry, SessionRefusal } from '@joinery/sync'
import { arrivedWith } from './attributes.ts'
import type { FoundDocument } from './loaded-document.ts'
import { actorOf } from './session-refusal.ts'

const CLAIMS_MAX = 1_000

/** Returns whether `authors` includes a migration that the document has applied with a different result. */
export function hasRivalMigration(doc: Doc, authors: readonly ActorId[]): boolean {
  const lacking = authors.filter((actor) => isMigrationActor(actor) && doc.known(actor) === 0)
  if (lacking.length === 0) return false
  const taken = new Set([...doc.version().entries()].map(([actor]) => replicaOf(actor)))
  return lacking.some((actor) => taken.has(replicaOf(actor)))
}

/** Returns the migrations of a document that a copy has with a different result. */
export function rivalsOf(doc: Doc, copy: VersionVector): ActorId[] {
  const names = new Set([...copy.entries()].flatMap(([actor]) => (doc.known(actor) === 0 ? [replicaOf(actor)] : [])))
  const isRival = (actor: ActorId): boolean => isMigrationActor(actor) && names.has(replicaOf(actor))
  return [...doc.version().entries()].map(([actor]) => actor).filter(isRival)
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

export const versionOf = ({ entries }: Extract<From, { by: 'vector' }>): VersionVector =>
  new VersionVector(entries.map(([actor, counter]) => [actorOf(actor), counter]))

/** Throws `SessionRefusal` if the document has changed since a client subscribed, so that they must not merge. */
export function checkCatchUp(from: From, { opened }: FoundDocument): void {
  if (from.by === 'vector' && opened?.doc && isDiverged(versionOf(from), opened.doc.version())) throw changedMeanwhile()
}

/** Whether a copy with lost changes must not merge with the server's before a device has converted their edits. */
export const isDiverged = (copy: VersionVector, stored: VersionVector): boolean =>
  needsConversion(copy, stored) && !includes(stored, copy)

/**
 * Throws `SessionRefusal` if merging a snapshot would leave edits in an old form.
 * @param isConverted whether the sender has merged the server's copy into it. Later changes may make that wrong.
 */
export function checkRecovery(doc: Doc, snapshot: VersionVector, isConverted: boolean): void {
  const stored = doc.version()
  if (isConverted ? !includes(snapshot, stored) : isDiverged(snapshot, stored)) throw changedMeanwhile()
}

const changedMeanwhile = () =>
  new SessionRefusal('unavailable', 'the document has changed meanwhile: subscribe again', { retryAfterMs: 1_000 })

/** Knows whether subscribers hold lost changes, and so must not receive a commit that their copies conflict with. */
export class LackingCopies {
  isEmpty = true
  /** The migrations and markers that these subscribers have, and the document lacks. */
  readonly #lost = new Set<ActorId>()
  #isMigratedFurther = false

  add(copy: VersionVector, stored: VersionVector): void {
    this.isEmpty = false
    this.#isMigratedFurther ||= isMigratedFurther(copy, stored)
    for (const [actor, last] of copy.entries())
      if (isMigrationActor(actor) && last > stored.get(actor) && this.#lost.size < CLAIMS_MAX) this.#lost.add(actor)
  }

  clear(): void {
    this.isEmpty = true
    this.#isMigratedFurther = false
    this.#lost.clear()
  }

  /** Whether entries have a migration that the copies lack, or anything that their lost migrations have not seen. */
  mayConflictWith(entries: readonly LogEntry[]): boolean {
    if (this.isEmpty) return false
    const arrived = new Set(entries.flatMap(authorsOf).filter(isMigrationActor))
    this.#isMigratedFurther &&= !this.#lost.isSubsetOf(arrived)
    return this.#isMigratedFurther || !arrived.isSubsetOf(this.#lost)
  }
}

function authorsOf(entry: LogEntry): ActorId[] {
  if (isSnapshot(entry.change)) return arrivedWith(entry).map(([actor]) => actor)
  return [openChange(entry.change).header.actor]
}

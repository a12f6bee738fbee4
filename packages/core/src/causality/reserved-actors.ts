/**
 * Actors of reserved replicas, which write one change only and are named by the hash of it: those of seeds (`document/seed.ts`) and migrations
 * (`document/migration.ts`).
 */
import { type ActorId, actorId, type ReplicaId, replicaId, replicaOf } from './actor.ts'

export const SEED_REPLICA = 'joinery:seed' as ReplicaId
const MIGRATION = 'joinery:migration:'

/** Whether an actor is that of a seed, or claims to be. */
export function isSeedActor(actor: ActorId): boolean {
  return replicaOf(actor) === SEED_REPLICA
}

/** The replica of a migration. Throws `CORE_ID_INVALID` for a name that is too long. */
export function migrationReplica(name: string): ReplicaId {
  return replicaId(`${MIGRATION}${name}`)
}

export function migrationName(replica: ReplicaId): string {
  return replica.slice(MIGRATION.length)
}

/** Whether an actor is that of a migration, or claims to be. */
export function isMigrationActor(actor: ActorId): boolean {
  return replicaOf(actor).startsWith(MIGRATION)
}

/** Whether an actor belongs to nobody: everybody can make the one change that it is named by. */
export function isReservedActor(actor: ActorId): boolean {
  return isSeedActor(actor) || isMigrationActor(actor)
}

/** The author of a change while that is made. */
export function unnamed(replica: ReplicaId): ActorId {
  return actorId(replica, new Uint8Array(12))
}

/** The name that an actor has had when it wrote: what it has written may contain it. */
export function nameWhenWriting(actor: ActorId): ActorId {
  return isReservedActor(actor) ? unnamed(replicaOf(actor)) : actor
}

/** The `author` in the note of a change with which a server restores an earlier version. */
export const RESTORE_AUTHOR = 'joinery:restore'

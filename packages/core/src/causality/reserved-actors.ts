/**
 * Reserved actors write exactly one change, and their id is derived from its hash. They are used for seeds
 * (`document/seed.ts`) and migrations (`document/migration.ts`).
 */
import { type ActorId, actorId, type ReplicaId, replicaId, replicaOf } from './actor.ts'

export const SEED_REPLICA = 'joinery:seed' as ReplicaId
const MIGRATION = 'joinery:migration:'
/** Begins the replica id of a derived actor, which makes no changes: see `document/json/convert.ts`. */
export const DERIVED = 'joinery:value:'

/** Whether an actor has the replica id reserved for seeds. Does not verify the hash. */
export function isSeedActor(actor: ActorId): boolean {
  return replicaOf(actor) === SEED_REPLICA
}

/** Returns the replica id of a migration. Throws `CORE_ID_INVALID` if the name is too long. */
export function migrationReplica(name: string): ReplicaId {
  return replicaId(`${MIGRATION}${name}`)
}

export function migrationName(replica: ReplicaId): string {
  return replica.slice(MIGRATION.length)
}

/** Whether an actor has a replica id reserved for migrations. Does not verify the hash. */
export function isMigrationActor(actor: ActorId): boolean {
  return replicaOf(actor).startsWith(MIGRATION)
}

/** Whether this is a seed or migration actor. These have no owner: any replica can create their single change. */
export function isReservedActor(actor: ActorId): boolean {
  return isSeedActor(actor) || isMigrationActor(actor)
}

/** Returns the placeholder actor id used while a seed or migration is written, before its hash is known. */
export function unnamed(replica: ReplicaId): ActorId {
  return actorId(replica, new Uint8Array(12))
}

/** Returns the id that an actor had while writing: the placeholder id for a reserved actor, otherwise its own. */
export function nameWhenWriting(actor: ActorId): ActorId {
  return isReservedActor(actor) ? unnamed(replicaOf(actor)) : actor
}

/** Begins the epoch of the actor that a server uses after it has lost a part of a document. */
export const SUCCESSOR_MARK = '~repaired'

/** The `author` that a server records in a change's note when it restores an earlier version. */
export const RESTORE_AUTHOR = 'joinery:restore'

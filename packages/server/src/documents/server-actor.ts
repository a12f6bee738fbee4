/**
 * The actor for changes made over HTTP, persisted in the store. A restored, copied or rolled-back store gets a new
 * actor, because merging cannot repair a reused dot.
 */
import { type Actor, type ActorId, actorId, type HybridClock, parseActorId, replicaId } from '@joinery/core'
import {
  boundValue,
  ownValuePrefix,
  requireFinished,
  type Store,
  StoreError,
  type StoreIdentity,
  setBoundValue,
} from '@joinery/sync'
import { StoreId } from './store-id.ts'

const VALUE = `${ownValuePrefix}server/actor`

/** Returns the storage key for this server's actor. On a shared store, each server (`seat`) has its own key. */
function valueName({ seat }: StoreIdentity): string {
  return seat === undefined ? VALUE : `${VALUE}/${seat}`
}

/** Options for obtaining the actor with which the server writes changes. */
export interface ServerActorOptions {
  /** The store in which the actor's id is kept across restarts. */
  readonly store: Store
  /** Timestamps the server's changes. */
  readonly clock: HybridClock
  /** Returns 12 random bytes. */
  readonly epoch: () => Uint8Array
  /** The server's replica id. Default: `server`. */
  readonly name?: string
}

/** Loads or creates the actor. Throws `STORE_UNFINISHED` if a migration into the store was interrupted. */
export async function serverActor({ store, clock, epoch, name = 'server' }: ServerActorOptions): Promise<Actor> {
  await requireFinished(store)
  const value = valueName(store.identity)
  const kept = await boundValue(store, value)
  if (kept !== undefined) return { id: parseActorId(kept), clock }
  const id = actorId(replicaId(name), epoch())
  await setBoundValue(store, value, id)
  return { id, clock }
}

/** The actors of all servers that have used this store. */
export async function serverActors(store: Pick<Store, 'values'>): Promise<readonly ActorId[]> {
  // Strip the suffix that binds each value to its store.
  return (await store.values(VALUE)).map(({ value }) => parseActorId(value.replace(/\n.*/s, '')))
}

/**
 * Moves the actor, and with it the server's share of bounded counters, into an unfinished copy of its store. Resolves
 * to false if the source keeps it because it cannot be written.
 */
export async function moveServerActor(from: Store, to: Store): Promise<boolean> {
  const [source, target] = [valueName(from.identity), valueName(to.identity)]
  const id = await boundValue(from, source)
  if (id === undefined) return true
  // The source may have been set back unnoticed. With a renewed id, the actor writes only what needs its share.
  await (await StoreId.open(to)).renew()
  await setBoundValue(to, target, id)
  try {
    await from.setValue(source, undefined)
    return true
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
    await to.setValue(target, undefined)
    return false
  }
}

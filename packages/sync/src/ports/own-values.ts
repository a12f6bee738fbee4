/**
 * Values that belong to one store alone. A copy of a store is another store: it gets its own id, and hosts use their own actors there,
 * because a dot that two stores stamp is the one mistake that a join cannot repair. So a host keeps its identity under this prefix, and
 * copies of a store leave these values out.
 */
import { StoreError } from '../errors.ts'
import type { Store } from './store.ts'

/** Prefix of the names of values that are never copied into another store. */
export const ownValuePrefix = 'own/'

/** Set while a store is being filled from another one or from a file; names the source. */
export const unfinishedValue: string = 'own/unfinished'

/** Holds `identity.missingSteps` from one opening of a store to the next. Removing it accepts the loss. */
export const missingStepsValue = 'own/missing-steps'

/** Throws `STORE_UNFINISHED` for a store that was not filled to the end: half of the data must not be taken for all of it. */
export async function requireFinished(store: Pick<Store, 'value'>): Promise<void> {
  if ((await store.value(unfinishedValue)) === undefined) return
  throw new StoreError('STORE_UNFINISHED', 'a migration or restore into this store was interrupted')
}

type Values = Pick<Store, 'identity' | 'value' | 'setValue'>

/**
 * A value that is valid only in the store that it was written to, such as the actor of a host: undefined in one that was restored or copied
 * since. The value holds the store id, because only the first opener after a copy sees `continuous` as false, and that may be a tool.
 */
export async function boundValue(store: Omit<Values, 'setValue'>, name: string): Promise<string | undefined> {
  const { continuous, storeId } = store.identity
  const kept = continuous ? await store.value(name) : undefined
  const end = `\n${storeId}`
  return kept?.endsWith(end) ? kept.slice(0, -end.length) : undefined
}

export async function setBoundValue(store: Values, name: string, value: string): Promise<void> {
  await store.setValue(name, `${value}\n${store.identity.storeId}`)
}

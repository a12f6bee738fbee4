/**
 * Values that are never copied to another store. A copy gets its own store id and its own actors, because merging
 * cannot repair a dot used by two stores. A host therefore keeps its identity under `own/`.
 */
import { StoreError } from '../errors.ts'
import type { Store } from './store.ts'

/** Prefix of the names of values that are never copied into another store. */
export const ownValuePrefix = 'own/'

/** The name of the marker for an unfinished import. Its value identifies the source store or file. */
export const unfinishedValue: string = 'own/unfinished'

/** The name of the value that persists `identity.missingSteps`. Removing the value accepts the data loss. */
export const missingStepsValue = 'own/missing-steps'

/** Throws `STORE_UNFINISHED` after an interrupted import, so that partial data is not treated as complete. */
export async function requireFinished(store: Pick<Store, 'value'>): Promise<void> {
  if ((await store.value(unfinishedValue)) === undefined) return
  throw new StoreError('STORE_UNFINISHED', 'a migration or restore into this store was interrupted')
}

/** The part of a store that reads and writes named values. */
type Values = Pick<Store, 'identity' | 'value' | 'setValue'>

/**
 * Reads a value that is valid only in the store it was written to, such as a host's actor. Returns undefined after a
 * restore or copy. The store id is saved with the value, because checking `continuous` is not enough: it is false only
 * for the first process to open a copy, which may be a command-line tool.
 */
export async function boundValue(store: Omit<Values, 'setValue'>, name: string): Promise<string | undefined> {
  const { continuous, storeId } = store.identity
  const kept = continuous ? await store.value(name) : undefined
  const end = `\n${storeId}`
  return kept?.endsWith(end) ? kept.slice(0, -end.length) : undefined
}

/** Stores a value with the store's id, so that `boundValue` ignores it in a copy or restored backup. */
export async function setBoundValue(store: Values, name: string, value: string): Promise<void> {
  await store.setValue(name, `${value}\n${store.identity.storeId}`)
}

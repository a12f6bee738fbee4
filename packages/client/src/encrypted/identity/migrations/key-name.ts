import type { ClientContext } from '../../../document/context.ts'
import { transact } from '../key-database.ts'

/**
 * Returns the name of a client's device key, which is that of its storage. Up to 0.4, a page without the option
 * `storage` had none, and its key has the empty name. With the default storage, such a page keeps that key.
 */
export async function keyNameOf({ storageName = '', tenant }: ClientContext): Promise<string> {
  const has = async (name: string): Promise<boolean> => (await transact((keys) => keys.count(name))) > 0
  return storageName === tenant && !(await has(storageName)) && (await has('')) ? '' : storageName
}

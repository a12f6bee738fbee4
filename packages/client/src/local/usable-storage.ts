import type { ClientContext } from '../client/context.ts'
import type { OpenStorage } from '../client/storage-provider.ts'

/** Returns the storage, or undefined if there is none or it cannot be opened. Never rejects. */
export function usableStorage(context: Pick<ClientContext, 'storage'>): Promise<OpenStorage | undefined> {
  return context.storage().catch(() => {
    // `client.status` has the error.
    return undefined
  })
}

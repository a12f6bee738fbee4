import type { ClientContext } from '../client/context.ts'
import type { OpenStorage } from '../client/storage-provider.ts'

/** The storage, for work that can do without it. Undefined if there is none, or if it cannot be opened. */
export function usableStorage(context: Pick<ClientContext, 'storage'>): Promise<OpenStorage | undefined> {
  return context.storage().catch(() => {
    // `client.status` has the error.
    return undefined
  })
}

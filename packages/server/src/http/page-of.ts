/** Handles invalid pagination cursors. */
import { StoreError } from '@joinery/sync'
import { ServerError } from '../errors.ts'

/** Reads a page. Throws `BODY_INVALID` if this server did not issue the cursor. */
export async function pageOf<A>(read: () => Promise<A>): Promise<A> {
  try {
    return await read()
  } catch (error) {
    if (!(error instanceof StoreError) || error.code !== 'STORE_ARGUMENT') throw error
    throw new ServerError('BODY_INVALID', 'invalid cursor: use one returned by this server', { cause: error })
  }
}

/** Loads code that most visits do not need. */
import { ClientError } from '@joinery/http-client/common'

/** Runs a dynamic import. Rejects with `CLIENT_OFFLINE` if it fails. */
export async function loadLater<M>(load: () => Promise<M>): Promise<M> {
  try {
    return await load()
  } catch (cause) {
    throw new ClientError('CLIENT_OFFLINE', 'failed to load part of the application', { cause })
  }
}

import { partsOf } from '../../src/client/parts.ts'
import type { Client, ClientError } from '../../src/index.ts'

/** Closes a client whose unsent edits do not matter, without waiting for a server that a test may have stalled. */
export function discard(client: Client): Promise<void> {
  partsOf(client).connections.close()
  return client.close().catch((error: ClientError) => {
    if (error.code !== 'CLIENT_UNSENT') throw error
  })
}

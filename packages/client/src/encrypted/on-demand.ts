/** Loads the code that opening and editing a document do not need. */
import type { Client } from '../client/types.ts'
import { loadLater } from '../common/load-later.ts'
import { loadHpke } from './crypto/key-pair.ts'
import type * as Online from './online.ts'

export type OnlineCode = typeof Online

export const loadOnline = (): Promise<OnlineCode> => loadLater(() => import('./online.ts'))

/**
 * Fetches the code once the client is connected. Lists need it even offline, as does a stored document that this device
 * has never opened, and some browsers never retry an import that has failed.
 */
export function prefetchWhenOnline(client: Client): void {
  const stop = client.onStatus(prefetch)
  function prefetch(): void {
    if (!client.status.online) return
    stop()
    Promise.all([loadHpke(), loadOnline()]).catch(() => {
      // Whatever needs the code loads it again, and reports a failure.
    })
  }
  prefetch()
}

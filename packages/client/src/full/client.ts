/**
 * The client keeps documents on the device and syncs them with the server. Edits apply immediately, even offline.
 *
 *     const client = createClient({ url: 'http://127.0.0.1:8080', tenant: 'home', nodeId: 'phone' })
 *     const list = client.open('shopping', defineSchema({ items: orSet<string>() }))
 *     await list.ready
 *     list.change((root) => root.items.add('milk'))
 *     await list.saved()
 */

import { LiveClient } from '../client/live-client.ts'
import { partsOf } from '../client/parts.ts'
import type { StorageProvider } from '../client/storage-provider.ts'
import { SyncBackend } from '../client/sync-backend.ts'
import type { Client, ClientOptions } from '../client/types.ts'
import { outboxOf } from '../outbox/outbox.ts'

/**
 * Creates a client, which connects automatically. Throws `CLIENT_ARGUMENT`. Later failures, including failure to open
 * the storage, are reported in `status`.
 */
export function createClient(options: ClientOptions): Client {
  const name = (options.storage as StorageProvider | undefined)?.name
  const { facade } = new LiveClient(options, name, (client) => new SyncBackend(options, client))
  outboxOf(partsOf(facade))
  return facade
}

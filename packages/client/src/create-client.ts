/**
 * The client keeps documents on the device and syncs them with the server. Edits apply immediately, even offline.
 *
 *     const client = createClient({ url: 'http://127.0.0.1:8080', tenant: 'home', nodeId: 'phone' })
 *     const list = client.open('shopping', defineSchema({ items: orSet<string>() }))
 *     await list.ready
 *     list.change((root) => root.items.add('milk'))
 *     await list.saved()
 */

import { shortBundles } from '@joinery/sync/internal'
import { LiveClient } from './client/live-client.ts'
import type { Client } from './client/types.ts'
import type { ClientOptions } from './connection/client-options.ts'
import { history } from './history/history.ts'
import { migrations } from './migrations/migrations.ts'
import { outboxOf } from './outbox/outbox.ts'
import { presence } from './presence/presence.ts'
import { recovery } from './recovery/recovery.ts'
import { removal } from './removal/removal.ts'
import { renewal } from './renewal/renewal.ts'
import { seeds } from './seeds/seeds.ts'
import { selectors } from './selectors/selectors.ts'
import { undo } from './undo/undo.ts'

/**
 * Creates a client, which connects automatically. Throws `CLIENT_ARGUMENT`. Later failures, including failure to open
 * the storage, are reported in `status`.
 */
export function createClient(options: ClientOptions): Client {
  return new LiveClient(options, [
    presence,
    migrations,
    undo,
    selectors,
    seeds,
    history,
    removal,
    { start: outboxOf },
    recovery,
    renewal,
    { shortBundles },
  ]).facade
}

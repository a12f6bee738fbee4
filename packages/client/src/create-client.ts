// biome-ignore-all assist/source/organizeImports: bundlers keep this order, which compresses better.
/**
 * The client keeps documents on the device and syncs them with the server. Edits apply immediately, even offline.
 *
 *     const client = createClient({ tenant: 'home' })
 *     const list = client.open('shopping', defineSchema({ items: orSet<string>() }))
 *     await list.ready
 *     list.change((root) => root.items.add('milk'))
 *     await list.saved()
 */

import { seeds } from './seeds/seeds.ts'
import { refuse } from '@joinery/http-client/common'
import { shortBundles } from '@joinery/sync/internal'
import { recovery } from './recovery/recovery.ts'
import { defaultStorage } from './browser/browser-storage.ts'
import type { Client } from './client/types.ts'
import type { ClientOptions } from './connection/client-options.ts'
import { LiveClient } from './client/live-client.ts'
import { selectors } from './selectors/selectors.ts'
import { undo } from './undo/undo.ts'
import { outboxOf } from './outbox/outbox.ts'
import { presence } from './presence/presence.ts'
import { removal } from './removal/removal.ts'
import { history } from './history/history.ts'
import { explain } from '@joinery/core/internal'
import { renewal } from './renewal/renewal.ts'
import { migrations } from './migrations/migrations.ts'

/** Where `joinery serve` listens by default. */
const LOCAL_SERVER = 'http://localhost:8080'

/**
 * Creates a client, which connects automatically. Throws `CLIENT_ARGUMENT`. Later failures, including failure to open
 * the storage, are reported in `status`.
 */
export function createClient(options: ClientOptions): Client {
  const { tenant, url = globalThis.location?.origin ?? LOCAL_SERVER, storage = defaultStorage(tenant) } = options
  if (typeof storage === 'string' && storage !== 'memory')
    refuse('CLIENT_ARGUMENT', explain('"storage" must be a store or "memory"'))
  return new LiveClient({ ...options, url, storage: storage === 'memory' ? undefined : storage }, [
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

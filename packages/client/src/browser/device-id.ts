/** Generates and stores the id that identifies this browser as a device. */

import { valuesInOrigin } from '@joinery/storage/internal/indexeddb-existing'
import { withTimeout } from '@joinery/storage/internal/indexeddb-timeout'
import { randomName } from '../common/host.ts'
import { NODES_PREFIX } from '../local/records.ts'
import type { DeviceIdPlace } from '../local/storage-provider.ts'

const KEY = 'joinery-device'
const SEARCH_MS_MAX = 3_000

/** The ids that `deviceId` has returned, by `localStorage` key. */
const namesByKey = new Map<string, string>()

/**
 * Returns the id that clients in this browser have by default, for uses that need it before there is a client. It is
 * generated on the first visit and shared by all tabs. Without `localStorage`, each visit counts as a new device.
 *
 * @param key the `localStorage` key for the id.
 */
export async function deviceId(key: string = KEY): Promise<string> {
  const drawn = randomName()
  const read = async (): Promise<string> => {
    try {
      const known = localStorage.getItem(key)
      if (known !== null) return known
      const found = await lostName()
      // Read again: without Web Locks, another tab may have stored an id in the meantime.
      const name = localStorage.getItem(key) ?? found ?? drawn
      localStorage.setItem(key, name)
      return name
    } catch {
      // `localStorage` is unavailable, so use an unsaved id. Each visit then counts as a new device.
      return drawn
    }
  }
  // Take a lock so that two tabs do not generate different ids. Web Locks are unavailable in insecure contexts.
  const { locks } = navigator as { readonly locks?: LockManager }
  const name = (await locks?.request(key, read).catch(read)) ?? (await read())
  namesByKey.set(key, name)
  return name
}

/** Shares the id of clients without a `nodeId` with other storages, and keeps it if IndexedDB is lost. */
export const storedDeviceId: DeviceIdPlace = {
  read() {
    try {
      return localStorage.getItem(KEY) ?? undefined
    } catch {
      // Workers have no `localStorage`, and a browser may deny it. The store has the id too.
      return undefined
    }
  },
  keep(id) {
    if (!namesByKey.has(KEY)) namesByKey.set(KEY, this.read() ?? id)
    try {
      restoreDeviceIds()
    } catch {
      // `localStorage` is missing or full, and then holds no edits that would need the id.
    }
  },
}

/** Writes the device ids back to `localStorage` if it was cleared. Throws if the quota is exceeded. */
export function restoreDeviceIds(): void {
  for (const [key, name] of namesByKey) localStorage[key] ??= name
}

/** Recovers a device id that `localStorage` lost (`clear()`, a crash), provided IndexedDB has exactly one candidate. */
async function lostName(): Promise<string | undefined> {
  try {
    const owners = new Set(await withTimeout(SEARCH_MS_MAX, valuesInOrigin(indexedDB, NODES_PREFIX)))
    for (const kept of Object.values(localStorage)) owners.delete(kept)
    const names = [...owners].map(String).filter((name) => /^[\da-f]{24}$/.test(name))
    return names.length === 1 ? names[0] : undefined
  } catch {
    // Ignore the error: the client reports IndexedDB failures and device id mismatches itself.
    return undefined
  }
}

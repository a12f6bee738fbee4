/** Entry point of the lazily loaded chunk. */

import { type BrowserStorageOptions, browserStorage } from '../browser/browser-storage.ts'
import type { Backend } from '../client/backend.ts'
import type { LiveClient } from '../client/live-client.ts'
import { SyncBackend } from '../client/sync-backend.ts'
import type { ClientOptions } from '../client/types.ts'
import type { DeviceUser } from '../connection/device-user.ts'
import { usableStorage } from '../local/storage-error.ts'

/** @param hasRead whether the page has already read the device's user from the storage. */
export function startBackend(
  options: ClientOptions,
  place: BrowserStorageOptions,
  client: LiveClient,
  hasRead: boolean,
): Backend {
  const user = hasRead && client.subject === undefined ? recheckedUser(client) : client.user
  return new SyncBackend({ ...options, storage: browserStorage(place) }, client, user)
}

/**
 * Rechecks the user, since someone else may have signed in through another tab after this page read its documents. That
 * counts as a user switch, so edits made here stay with the user whose copy was shown.
 */
function recheckedUser({ user, context }: LiveClient): Pick<DeviceUser, 'resume' | 'is'> {
  let isChecked = false
  const checked = (): void => {
    isChecked = true
  }
  return {
    async resume(store) {
      const stored = isChecked ? undefined : await user.read(store)
      if (stored !== undefined) {
        user.turn.person ??= stored.first
        await user.is(stored.last)
      }
      await user.resume(store)
      checked()
    },
    is: (subject) => (isChecked ? user.is(subject) : usableStorage(context).then(checked)),
  }
}

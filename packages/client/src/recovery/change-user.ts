/** Hands a document over from one person to another who uses the same device. */

import type { FieldSpecs } from '@joinery/core'
import { SessionRefusal } from '@joinery/sync'
import type { LocalCopy } from '../local/local-copy.ts'
import { usableStorage } from '../local/usable-storage.ts'
import type { OpenStorage } from '../storage-provider.ts'
import type { Subscription } from '../subscription.ts'
import { closedError } from './refused-error.ts'

export interface ChangeUserOptions<S extends FieldSpecs> {
  readonly copy: LocalCopy<S>
  readonly subscription: Subscription<S>
  readonly loaded: Promise<void>
  readonly isClosed: () => boolean
  readonly storage: () => Promise<OpenStorage | undefined>
  /** Loads what the storage has for the person who uses the device now. */
  readonly read: () => Promise<void>
  /** Begins again from the server, and lists what it lacks as refused. */
  readonly park: (refusal: SessionRefusal) => Promise<void>
}

/** What was changed before stays in the storage until the person who changed it is back. Without a storage it is listed as refused, and not sent. */
export async function changeUser<S extends FieldSpecs>(options: ChangeUserOptions<S>): Promise<void> {
  const { copy, subscription, loaded, isClosed, read, park } = options
  // At once, before anything is sent.
  subscription.leave(copy.state)
  await loaded.catch(() => {
    // `doc.ready` has the error, and the document is read again below.
  })
  if (isClosed()) return
  subscription.leave(copy.state)
  copy.waiters.reject(closedError())
  if ((await usableStorage(options)) === undefined) {
    return park(new SessionRefusal('permission_denied', 'not sent before another person signed in'))
  }
  await copy.log?.flush().catch(() => {
    // This only rejects while the client is closing, and its status has the failure.
  })
  await read()
  if (!isClosed()) subscription.begin(copy.state)
}

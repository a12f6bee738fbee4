/** Implements `openEncryption`: the person's keys and devices. */

import { refuse } from '@joinery/http-client/common'
import { unproxied } from '@joinery/http-client/internal'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { deviceLists } from '../lists/device-lists.ts'
import { ClientEncryption } from './client-encryption.ts'
import { fingerprintOf } from './crypto/codes.ts'
import type { Keyring } from './identity/keyring.ts'
import { pinOf } from './identity/pins.ts'
import { statusOf } from './identity/status.ts'
import type { Encryption, SignOutOptions } from './identity/types.ts'
import { encryptedLists } from './lists/encrypted-lists.ts'
import { loadOnline, type OnlineCode } from './on-demand.ts'
import { isOffline } from './request-failures.ts'
import { watchStatus } from './stable.ts'
import type { EncryptionOptions } from './types.ts'
import { until } from './waiting.ts'

const opened = new WeakMap<Client, Encryption>()

/**
 * Encrypts the selected documents of a client from end to end, and returns the person's keys. Call it once, right after
 * `createClient`. Throws `CLIENT_ARGUMENT`.
 */
export function openEncryption(client: Client, options: EncryptionOptions): Encryption
/** Returns the result of the earlier call for this client. */
export function openEncryption(client: Client): Encryption
export function openEncryption(client: Client, options?: EncryptionOptions): Encryption {
  const own = unproxied(client)
  const known = opened.get(own)
  if (options === undefined) return known ?? refuse('CLIENT_ARGUMENT', 'pass `documents` to select what is encrypted')
  if (known !== undefined) refuse('CLIENT_ARGUMENT', 'openEncryption() takes options only once per client')
  const attached = new ClientEncryption(own, options)
  const parts = partsOf(own)
  deviceLists.set(parts.documents, encryptedLists(attached, parts, options.documents))
  const encryption = facadeOf(attached)
  opened.set(own, encryption)
  return encryption
}

function facadeOf(client: ClientEncryption): Encryption {
  const status = watchStatus(() => statusOf(client.keyring))
  client.changed.add(() => status.touch())
  /** Acts for the person who is signed in at the call, even if another one is when the code has loaded. */
  async function manage<R>(act: (code: OnlineCode, keyring: Keyring) => Promise<R>): Promise<R> {
    const { keyring } = client
    return act(await loadOnline(), keyring)
  }
  async function leave(options?: SignOutOptions): Promise<void> {
    await manage((all, keyring) => all.signOut(client.holdingsOf(keyring), options))
    await client.keyring.settled()
  }
  return {
    get loaded() {
      return until(client.changed, () => isLoaded(client.keyring))
    },
    get status() {
      return status.value
    },
    subscribe: (listener) => status.listen(listener),
    createRecoveryCode: () => manage((all, keyring) => all.createRecoveryCode(keyring)),
    recover: (code) => client.thenRead(manage((all, keyring) => all.recover(keyring, code))),
    requestApproval: () => manage((all, keyring) => all.requestApproval(keyring)),
    approveDevice: (code) => manage((all, keyring) => all.approveDevice(keyring, code)),
    removeDevice: (id) =>
      id === client.keyring.device?.pair.sign
        ? leave()
        : client.thenRead(manage((all, keyring) => all.removeDevice(keyring, id))),
    signOut: leave,
    resetIdentity: () => client.thenRead(client.keyring.reset()),
    fingerprintOf: async (who) => fingerprintOf((await manage((all, keyring) => all.lookUp(keyring, who))).root),
    knownFingerprintOf(who) {
      const pin = pinOf(client.keyring, who)
      return pin && fingerprintOf(pin.identity)
    },
  }
}

function isLoaded({ state, error, isClosed }: Keyring): boolean {
  if (state !== 'loading') return true
  if (isClosed) refuse('CLIENT_CLOSED', 'the client was closed')
  if (error !== undefined && !isOffline(error)) throw error
  return false
}

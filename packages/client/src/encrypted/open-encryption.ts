/** Implements `openEncryption`: the person's keys and devices. */

import { refuse } from '@joinery/http-client/common'
import { unproxied } from '@joinery/http-client/internal'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { deviceLists } from '../lists/device-lists.ts'
import { ClientEncryption } from './client-encryption.ts'
import { fingerprintOf } from './crypto/codes.ts'
import { lookUp } from './identity/contacts.ts'
import { approveDevice, createRecoveryCode, recover, removeDevice, requestApproval } from './identity/devices.ts'
import type { Keyring } from './identity/keyring.ts'
import { pinOf } from './identity/pins.ts'
import type { Encryption, IdentityStatus } from './identity/types.ts'
import { encryptedLists } from './lists/encrypted-lists.ts'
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
  return {
    get loaded() {
      return until(client.changed, () => isLoaded(client.keyring))
    },
    get status() {
      return status.value
    },
    subscribe: (listener) => status.listen(listener),
    createRecoveryCode: () => createRecoveryCode(client.keyring),
    recover: (code) => client.thenRead(recover(client.keyring, code)),
    requestApproval: () => requestApproval(client.keyring),
    approveDevice: (code) => approveDevice(client.keyring, code),
    removeDevice: (id) => client.thenRead(removeDevice(client.keyring, id)),
    resetIdentity: () => client.thenRead(client.keyring.reset()),
    fingerprintOf: async (who) => fingerprintOf((await lookUp(client.keyring, who)).root),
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

function statusOf({ state, error, listing, device }: Keyring): IdentityStatus {
  const { root = '', holders = [] } = listing.identities.at(-1) ?? {}
  const devices = holders.filter(({ kind }) => kind === 'device')
  return {
    state,
    fingerprint: state === 'ready' ? fingerprintOf(root) : undefined,
    devices: devices.map(({ sign, name }) => ({ id: sign, name, isCurrent: sign === device?.pair.sign })),
    hasRecoveryCode: devices.length < holders.length,
    error: state !== 'loading' && isOffline(error) ? undefined : error,
  }
}

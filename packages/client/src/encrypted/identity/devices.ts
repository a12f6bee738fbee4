/** Adds and removes a person's devices and recovery code. */
import { refuse } from '@joinery/http-client/common'
import { randomBytes } from '@noble/hashes/utils.js'
import { formatCode } from '../crypto/codes.ts'
import { isKemKey } from '../crypto/key-pair.ts'
import { isText, parseJson, shape } from '../crypto/shapes.ts'
import { fail } from '../errors.ts'
import {
  approvalCodeOf,
  type Holder,
  holderOf,
  type Identity,
  type IdentityChange,
  itemsOf,
  nextIdentityEntry,
  proofOf,
  recoveryKeyOf,
  unlock,
} from './identity-log.ts'
import type { Keyring } from './keyring.ts'
import { confirmedPins } from './pins.ts'

/** A device's request to join. Its `proof` authenticates the other fields. */
type Request = Omit<Holder, 'kind'>

const REQUEST = 'request:'
const RECOVERY_CODE_LENGTH = 32
const isRequest = shape({ name: isText, sign: isText, kem: isKemKey, proof: isText })

function change(
  keyring: Keyring,
  create: (identity: Identity) => IdentityChange | Promise<IdentityChange>,
): Promise<void> {
  return keyring.update(async ({ who, pair }) => {
    const { identity, keys } = keyring
    return nextIdentityEntry(who, identity, await create(identity), {
      signer: pair,
      keys,
      pins: confirmedPins(keyring),
    })
  })
}

export async function createRecoveryCode(keyring: Keyring): Promise<string> {
  // Without the prefix, it would look like a fingerprint, which people read out to each other.
  const code = `SECRET-${formatCode(randomBytes(RECOVERY_CODE_LENGTH))}`
  await change(keyring, async ({ root, holders }) => ({
    add: await holderOf(recoveryKeyOf(code), 'recovery', '', root),
    remove: holders.find(({ kind }) => kind === 'recovery')?.sign,
  }))
  return code
}

export function recover(keyring: Keyring, code: string): Promise<void> {
  const signer = recoveryKeyOf(code)
  return keyring.update(async ({ who, name, pair }) => {
    for (const identity of keyring.listing.identities) {
      const keys = await unlock(identity, signer)
      if (keys.length === 0) continue
      const add = await holderOf(pair, 'device', name, identity.root)
      // After a reset, the device has keys that the code lacks. Replacing the device creates a key that inherits both.
      const others = keyring.keys.filter((own) => !keys.some(({ sign }) => sign === own.sign))
      const remove = others.length > 0 ? pair.sign : undefined
      const all = [...others, ...keys]
      const pins = confirmedPins({ listing: keyring.listing, keys: all })
      return nextIdentityEntry(who, identity, { add, remove }, { signer, keys: all, pins })
    }
    return fail('ENCRYPTION_WRONG_CODE', `this is not the current recovery code of ${who}`)
  })
}

export async function requestApproval(keyring: Keyring): Promise<string> {
  let code = ''
  await keyring.update(async ({ name, pair }) => {
    if (keyring.state !== 'locked') fail('ENCRYPTION_STATE', 'this device is not locked')
    code = approvalCodeOf(pair, keyring.listing.identities.at(-1)?.root ?? '')
    const { sign, kem } = await pair.publicKeys()
    const item = REQUEST + JSON.stringify({ name, sign, kem, proof: proofOf(code, name, sign, kem) } satisfies Request)
    return keyring.listing.list.includes(item) ? undefined : item
  })
  keyring.check()
  return code
}

export function approveDevice(keyring: Keyring, code: string): Promise<void> {
  return change(keyring, ({ root }) => {
    const { name, sign, kem } =
      itemsOf(REQUEST, keyring.listing.list)
        .flatMap((json) => parseJson<Request>(json, isRequest) ?? [])
        .findLast(({ name, sign, kem, proof }) => proof === proofOf(code, name, sign, kem)) ??
      fail('ENCRYPTION_WRONG_CODE', 'no device has requested approval with this code')
    return { add: { kind: 'device', name, sign, kem, proof: proofOf(code, root) } }
  })
}

export function removeDevice(keyring: Keyring, id: string): Promise<void> {
  return change(keyring, ({ holders }) => {
    // The device would know the key that it creates for the others.
    if (id === keyring.device?.pair.sign) refuse('CLIENT_ARGUMENT', 'a device cannot remove itself: use another one')
    if (!holders.some(({ sign }) => sign === id)) refuse('CLIENT_ARGUMENT', 'expected an id from status.devices')
    return { remove: id }
  })
}

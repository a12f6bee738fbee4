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
  includesKey,
  itemsOf,
  proofOf,
  recoveryKeyOf,
  unlock,
} from './identity-log.ts'
import type { Keyring } from './keyring.ts'
import { nextIdentityEntry } from './next-entry.ts'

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
    const { identity, rival } = keyring
    if (rival) fail('ENCRYPTION_STATE', 'the server has lost this device: connect another one, or call recover()')
    return nextIdentityEntry(who, identity, await create(identity), keyring.authorOf(pair))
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

export async function recover(keyring: Keyring, code: string): Promise<void> {
  const signer = recoveryKeyOf(code)
  await keyring.update(async ({ who, name, pair }) => {
    // A forked branch may be a removed device's, which must not inherit this device's keys.
    const rival = keyring.state === 'forked' ? undefined : keyring.rival
    for (const identity of keyring.listing.identities.map((each) => (each.root === rival?.root ? rival : each))) {
      const keys = await unlock(identity, signer)
      if (keys.length === 0) continue
      const add = await holderOf(pair, 'device', name, identity.root)
      // After a reset, the device has keys that the code lacks. Replacing the device creates a key that inherits both.
      const others = keyring.keys.filter((own) => !keys.some(({ sign }) => sign === own.sign))
      // A device that returns needs a new key too, because its departure applies to the current one.
      const remove = others.length > 0 || identity.departed.includes(pair.sign) ? pair.sign : undefined
      return nextIdentityEntry(who, identity, { add, remove }, keyring.authorOf(signer, [...others, ...keys]))
    }
    return fail('ENCRYPTION_WRONG_CODE', `this is not the current recovery code of ${who}`)
  })
  keyring.check()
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
  return change(keyring, ({ root, departed }) => {
    const { name, sign, kem } =
      itemsOf(REQUEST, keyring.listing.list)
        .flatMap((json) => parseJson<Request>(json, isRequest) ?? [])
        .findLast(({ name, sign, kem, proof }) => proof === proofOf(code, name, sign, kem)) ??
      fail('ENCRYPTION_WRONG_CODE', 'no device has requested approval with this code')
    const add: Holder = { kind: 'device', name, sign, kem, proof: proofOf(code, root) }
    return { add, remove: departed.includes(sign) ? sign : undefined }
  })
}

export function removeDevice(keyring: Keyring, id: string): Promise<void> {
  return change(keyring, ({ holders }) => {
    // The device would know the key that it creates for the others.
    if (id === keyring.device?.pair.sign) refuse('CLIENT_ARGUMENT', 'this is the current device: call signOut()')
    if (!includesKey(holders, id)) refuse('CLIENT_ARGUMENT', 'expected an id from status.devices')
    return { remove: id }
  })
}

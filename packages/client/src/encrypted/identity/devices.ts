/** Adds and removes a person's devices and recovery code. */
import { refuse } from '@joinery/http-client/common'
import { randomBytes } from '@noble/hashes/utils.js'
import { formatCode } from '../crypto/codes.ts'
import { isKemKey, type KeyPair } from '../crypto/key-pair.ts'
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
import type { Device, Keyring } from './keyring.ts'
import { nextIdentityEntry } from './next-entry.ts'

/** A device's request to join. Its `proof` authenticates the other fields. */
type Request = Omit<Holder, 'kind'>

const REQUEST = 'request:'
const RECOVERY_CODE_LENGTH = 32
const isRequest = shape({ name: isText, sign: isText, kem: isKemKey, proof: isText })

async function change(
  keyring: Keyring,
  create: (identity: Identity) => IdentityChange | Promise<IdentityChange>,
): Promise<void> {
  const { keys } = keyring
  await keyring.update(async ({ who, pair }) => {
    const identity = changeable(keyring)
    return nextIdentityEntry(who, identity, await create(identity), keyring.authorOf(pair))
  })
  // A new key of the person calls for new keys of their documents.
  if (keyring.keys.length > keys.length) keyring.check()
}

function changeable({ identity, rival }: Keyring): Identity {
  if (rival) fail('ENCRYPTION_STATE', 'the server has lost this device: connect another one, or call recover()')
  return identity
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
  await keyring.update(async (device) => {
    const { who, name, pair } = device
    // A forked branch may be a removed device's, which must not inherit this device's keys.
    const identity = (keyring.state === 'forked' ? undefined : keyring.rival) ?? keyring.listing.identities.at(-1)
    const keys = identity ? await unlock(identity, signer) : []
    if (!identity || keys.length === 0) return inherit(keyring, device, signer)
    const add = await holderOf(pair, 'device', name, identity.root)
    // After a reset, the device has keys that the code lacks. Replacing the device creates a key that inherits both.
    const others = keyring.keys.filter(({ sign }) => !includesKey(keys, sign))
    // A device that returns needs a new key too, because its departure applies to the current one.
    const remove = others.length > 0 || identity.departed.includes(pair.sign) ? pair.sign : undefined
    return nextIdentityEntry(who, identity, { add, remove }, keyring.authorOf(signer, [...others, ...keys]))
  })
  keyring.check()
}

/**
 * Returns the entry by which the current identity takes over the keys of an abandoned one, unless it has them. An entry
 * of the abandoned identity would make that current again, and lock the person's working devices.
 */
async function inherit(keyring: Keyring, { who, pair }: Device, code: KeyPair): Promise<string | undefined> {
  const abandoned = keyring.listing.identities.slice(0, -1)
  const keys = (await Promise.all(abandoned.map((identity) => unlock(identity, code)))).flat()
  if (keys.length === 0) fail('ENCRYPTION_WRONG_CODE', `this is not the current recovery code of ${who}`)
  if (keyring.state !== 'ready')
    fail(
      'ENCRYPTION_WRONG_CODE',
      'this code is from before your keys were reset: unlock this device first, then enter it again',
    )
  const missing = keys.filter(({ sign }) => !includesKey(keyring.keys, sign))
  if (missing.length === 0) return undefined
  return nextIdentityEntry(who, changeable(keyring), {}, keyring.authorOf(pair, [...missing, ...keyring.keys]))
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

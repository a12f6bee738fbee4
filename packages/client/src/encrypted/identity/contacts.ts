/**
 * Pins the identities of other people on first use. Pins are encrypted notes in the person's own list, so all their
 * devices have them, also after a recovery.
 */
import { fingerprintOf, normalizeCode } from '../crypto/codes.ts'
import { openJson, sealJson } from '../crypto/symmetric.ts'
import { fail } from '../errors.ts'
import { type Identity, itemsOf } from './identity-log.ts'
import type { Keyring } from './keyring.ts'

/** An identity, and one of its keys. */
export interface KnownKey {
  readonly identity: string
  readonly sign: string
}

interface Pin extends KnownKey {
  readonly who: string
  /** Counts the pins of this person, so that the server cannot reorder them. */
  readonly number: number
}

const CONTACT = 'contact:'

/** Returns whether `identity` is the known one, and has not been rolled back to an earlier key. */
export function continues(identity: Identity | undefined, known: KnownKey | undefined): boolean {
  return known !== undefined && identity?.root === known.identity && identity.generations.includes(known.sign)
}

export function pinOf({ listing, keys }: Pick<Keyring, 'listing' | 'keys'>, who: string): Pin | undefined {
  return itemsOf(CONTACT, listing.list)
    .flatMap((text) => keys.flatMap(({ seed }) => openJson<Pin>(seed, 'contact', text) ?? []))
    .filter((pin) => pin.who === who)
    .sort((a, b) => b.number - a.number)[0]
}

export function pinContact(keyring: Keyring, { who, root, key }: Identity): Promise<void> {
  return keyring.update(async () => {
    const [known, own] = [pinOf(keyring, who), keyring.keys.at(-1)]
    if (own === undefined || (known?.identity === root && known.sign === key.sign)) return undefined
    const pin: Pin = { who, identity: root, sign: key.sign, number: (known?.number ?? 0) + 1 }
    return CONTACT + sealJson(own.seed, 'contact', pin)
  })
}

/** Moves an existing pin to the identity's current key. Returns false if the identity lacks the pinned key. */
export async function advancePin(keyring: Keyring, identity: Identity): Promise<boolean> {
  const known = pinOf(keyring, identity.who)
  if (known?.identity !== identity.root || known.sign === identity.key.sign) return true
  if (!continues(identity, known)) return false
  await pinContact(keyring, identity)
  return true
}

/** Fetches a person's current identity. Throws `ENCRYPTION_NO_IDENTITY`. */
export async function lookUp(keyring: Keyring, who: string): Promise<Identity> {
  await keyring.update()
  const { identities } = await keyring.directory.read(who)
  return identities.at(-1) ?? fail('ENCRYPTION_NO_IDENTITY', `${who} has no keys yet`)
}

/** Throws `ENCRYPTION_IDENTITY_CHANGED` unless the identity has the fingerprint or, without one, is the known one. */
export function checkIdentity(identity: Identity, known: KnownKey | undefined, fingerprint: string | undefined): void {
  const { who, root } = identity
  if (fingerprint !== undefined && normalizeCode(fingerprint) !== normalizeCode(fingerprintOf(root))) {
    fail('ENCRYPTION_IDENTITY_CHANGED', `${who} has a different fingerprint`)
  }
  if (known === undefined || continues(identity, known)) return
  if (known.identity === root)
    fail('ENCRYPTION_IDENTITY_CHANGED', `the server has outdated keys of ${who}, who must connect first`)
  if (fingerprint === undefined) fail('ENCRYPTION_IDENTITY_CHANGED', `the identity of ${who} has changed`)
}

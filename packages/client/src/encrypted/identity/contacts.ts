/** Pins the identities of other people on first use, and checks them later. */
import { fingerprintOf, normalizeCode } from '../crypto/codes.ts'
import { fail } from '../errors.ts'
import type { Identity } from './identity-log.ts'
import type { Keyring } from './keyring.ts'
import { continues, type KnownKey, nextPin, pinOf } from './pins.ts'

export function pinContact(keyring: Keyring, identity: Identity): Promise<void> {
  return keyring.update(async () => nextPin(keyring, identity))
}

/** Moves an existing pin to the identity's current key. Returns false if the identity lacks the pinned key. */
export async function advancePin(keyring: Keyring, identity: Identity): Promise<boolean> {
  const known = pinOf(keyring, identity.who)
  if (known?.identity !== identity.root || known.sign === identity.key.sign) return true
  if (!continues(identity, known)) return false
  if (known.isConfirmed) await pinContact(keyring, identity)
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

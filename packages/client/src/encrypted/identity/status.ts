/** Describes a keyring to the application. */
import { fingerprintOf } from '../crypto/codes.ts'
import { isOffline } from '../request-failures.ts'
import { activeHolders, type Identity, includesKey } from './identity-log.ts'
import type { Keyring } from './keyring.ts'
import type { IdentityStatus, MissingKeys } from './types.ts'

export function statusOf({ state, error, listing, device, keys }: Keyring): IdentityStatus {
  const describe = (identity: Identity) => describeIdentity(identity, device?.pair.sign)
  const current = listing.identities.at(-1)
  const { fingerprint, devices = [], hasRecoveryCode = false } = current ? describe(current) : {}
  const missing = state === 'ready' ? listing.identities.filter(({ key }) => !includesKey(keys, key.sign)) : []
  return {
    state,
    fingerprint: state === 'ready' ? fingerprint : undefined,
    devices,
    hasRecoveryCode,
    missingKeys: missing.map(describe),
    error: state !== 'loading' && isOffline(error) ? undefined : error,
  }
}

function describeIdentity(identity: Identity, self: string | undefined): MissingKeys {
  const holders = activeHolders(identity)
  const devices = holders
    .filter(({ kind }) => kind === 'device')
    .map(({ sign, name, addedAtMs }) => ({
      id: sign,
      name,
      isCurrent: sign === self,
      addedAtMs: typeof addedAtMs === 'number' ? addedAtMs : undefined,
    }))
  return { fingerprint: fingerprintOf(identity.root), devices, hasRecoveryCode: devices.length < holders.length }
}

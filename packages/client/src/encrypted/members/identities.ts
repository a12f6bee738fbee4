/** Looks up the current identities of a document's members and of the people who wait for it. */
import type { FieldSpecs } from '@joinery/core'
import type { Bridge } from '../document/bridge.ts'
import { EncryptionError } from '../errors.ts'
import { advancePin, checkIdentity, pinContact } from '../identity/contacts.ts'
import type { Identity } from '../identity/identity-log.ts'
import type { Keyring } from '../identity/keyring.ts'
import { continues, pinOf } from '../identity/pins.ts'
import type { Member } from '../keys/key-log.ts'
import type { Membership } from '../keys/membership.ts'
import { type PendingShare, pendingSharesOf } from '../keys/pending-shares.ts'

export interface Identities {
  /** The identities whose keys may enter the key log without a further confirmation, by name. */
  readonly trusted: ReadonlyMap<string, Identity>
  /** The people for whom the server shows an identity that this owner does not expect. */
  readonly doubtful: ReadonlySet<string>
}

/** A person who cannot be looked up is reported, and does not keep the others' keys from being replaced. */
export async function readIdentitiesOf<S extends FieldSpecs>(bridge: Bridge<S>, now: Membership): Promise<Identities> {
  const { keyring } = bridge
  const [trusted, doubtful] = [new Map<string, Identity>(), new Set<string>()]
  const current = async (who: string) => (await keyring.directory.recent(who)).identities.at(-1)

  async function lookUpMember(member: Member): Promise<void> {
    const who = now.names.get(member.id) ?? ''
    const identity = member === now.self ? keyring.identity : await current(who)
    if (identity?.root !== member.identity) doubtful.add(who)
    const isNewer =
      member === now.self ? now.needsRenewal : identity?.key.sign !== member.sign && continues(identity, member)
    if (identity && isNewer && (await advancePin(keyring, identity))) trusted.set(who, identity)
  }

  async function lookUpShare(share: PendingShare): Promise<void> {
    const identity = await current(share.who)
    if (identity === undefined) return
    // The owner who confirmed the share may never return.
    if (share.by !== now.self?.id || !isExpected(keyring, identity, share)) return void doubtful.add(share.who)
    if (!pinOf(keyring, share.who)) await pinContact(keyring, identity)
    trusted.set(share.who, identity)
  }

  const report = (error: Error): void => bridge.report(error)
  for (const member of now.head?.members ?? []) await lookUpMember(member).catch(report)
  for (const share of pendingSharesOf(now)) await lookUpShare(share).catch(report)
  return { trusted, doubtful }
}

function isExpected(keyring: Keyring, identity: Identity, { who, fingerprint }: PendingShare): boolean {
  try {
    checkIdentity(identity, pinOf(keyring, who), fingerprint)
    return true
  } catch (error) {
    if (error instanceof EncryptionError) return false
    throw error
  }
}

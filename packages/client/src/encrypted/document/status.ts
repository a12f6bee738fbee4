/** Describes the state of an encrypted document for the application. */
import type { FieldSpecs } from '@joinery/core'
import { fingerprintOf } from '../crypto/codes.ts'
import { contactOf } from '../keys/trust.ts'
import type { Review } from '../members/review.ts'
import type { DocumentEncryptionStatus, DocumentMember } from '../members/types.ts'
import type { EncryptionProblem, EncryptionState } from '../types.ts'
import type { Bridge } from './bridge.ts'

/** Why a document cannot be used. */
export const REASONS: Readonly<Partial<Record<EncryptionState, string>>> = {
  locked: 'this device does not have your keys: connect, and approve it or enter your recovery code',
  'waiting-for-key': 'waiting for an owner to share the key of this document',
  invited: 'somebody has shared this encrypted document with you: accept it to open it',
  conflict: 'somebody has shared a document under the same id as your private edits',
  forked: 'the key log of this document is forked',
  'not-encrypted': 'this document is neither encrypted nor signed: open it with `readPlain`, and convert it',
  unsupported: 'this document has a format or field types that the application does not know: update it',
}

const TAKEN_OVER = 'a member has taken over this document: accept that to continue'

export function reasonOf<S extends FieldSpecs>({ state, keyring, inbox }: Bridge<S>): string | undefined {
  if (state === 'invited' && inbox.decision?.offer?.takeover) return TAKEN_OVER
  const failure = state === 'locked' && keyring.state === 'loading' ? keyring.error : undefined
  return failure ? `cannot load your keys: ${failure.message}` : REASONS[state]
}

export const MESSAGES: Readonly<Record<EncryptionProblem['code'], string>> = {
  invalid: 'an envelope is damaged, or belongs to another document',
  unauthorized: 'an envelope is from somebody who may not write',
  'no-key': 'an envelope needs a key that this device does not have',
  unusable: 'a member has written a change that cannot be applied',
  missing: 'an envelope depends on one that has not arrived',
  removed: 'an envelope has disappeared without being replaced',
  'bad-snapshot': 'a snapshot did not match the history, and was replaced',
  'bad-key-entry': 'a key log entry is damaged, or belongs to another document',
}

export function problemsOf<S extends FieldSpecs>({
  inbox,
  plaintext,
  compactor,
  intake,
  membership,
}: Bridge<S>): EncryptionProblem[] {
  const counts: Record<EncryptionProblem['code'], number> = {
    invalid: inbox.count('invalid'),
    unauthorized: inbox.count('unauthorized'),
    // Any other state explains the missing keys.
    'no-key':
      inbox.decision?.offer || inbox.state === 'locked' || inbox.state === 'waiting-for-key'
        ? 0
        : inbox.count('no-key'),
    unusable: plaintext.failures.size,
    missing: plaintext.waiting.length,
    removed: intake.removed,
    'bad-snapshot': Number(compactor.hasFoundFault),
    'bad-key-entry': membership?.held.log.rejected ?? 0,
  }
  const codes = Object.keys(counts) as EncryptionProblem['code'][]
  return codes
    .filter((code) => counts[code] > 0)
    .map((code) => ({ code, count: counts[code], message: MESSAGES[code] }))
}

export function statusOf<S extends FieldSpecs>(
  bridge: Bridge<S>,
  { waiting = [], ungranted = [], findings }: Partial<Review> = {},
): DocumentEncryptionStatus {
  const { state, error, inbox } = bridge
  const { inviter, takeover } = inbox.decision?.offer ?? {}
  const invitedBy = inviter && contactOf(inviter)
  const members = membersOf(bridge, findings)
  return {
    state,
    members,
    waiting,
    ungranted,
    takenOverBy: takeover?.by,
    invitedBy,
    problems: problemsOf(bridge),
    error,
  }
}

function membersOf<S extends FieldSpecs>(
  { inbox, keyring, state }: Bridge<S>,
  findings: Review['findings'] | undefined,
): DocumentMember[] {
  const membership = (inbox.decision?.offer ?? inbox.decision)?.membership
  if (membership?.head === undefined) {
    const isPrivate = state === 'ready' && keyring.state === 'ready'
    return isPrivate ? [{ ...contactOf(keyring.identity), role: 'owner', identityChanged: false }] : []
  }
  return membership.head.members.map(({ id, identity, role }) => ({
    who: membership.names.get(id) ?? '',
    fingerprint: fingerprintOf(identity),
    role,
    identityChanged: false,
    ...findings?.get(membership.names.get(id) ?? ''),
  }))
}

/** Accepts a key log that the device does not follow by itself. */
import type { FieldSpecs } from '@joinery/core'
import type { Opened } from '../content/inspect.ts'
import type { Bridge } from '../document/bridge.ts'
import { fail } from '../errors.ts'
import { pinContact } from '../identity/contacts.ts'
import { continues, pinOf } from '../identity/pins.ts'
import type { Membership } from '../keys/membership.ts'
import { online, refuseState, reread } from './connection.ts'
import type { DocumentEncryption } from './types.ts'

export async function accept<S extends FieldSpecs>(
  bridge: Bridge<S>,
  { privateEdits, takeover: confirms }: Parameters<DocumentEncryption['accept']>[0] = {},
): Promise<void> {
  const { inbox, keyring, carrier } = bridge
  const shown = inbox.decision?.offer
  await online(bridge)
  // The invitation may still be on its way.
  await bridge.expect(() => {
    const isEmpty = inbox.state === 'ready' && inbox.envelopes.size === 0 && !bridge.membership?.head
    return !!carrier.refusal || (inbox.state !== 'waiting-for-key' && !isEmpty)
  })
  await online(bridge)
  if (inbox.state === 'ready') return
  // Accept what the person has seen, even if the server has sent another log since.
  const { membership, inviter, takeover } = shown ?? inbox.decision?.offer ?? refuseState(bridge)
  if (takeover && confirms !== true)
    fail('ENCRYPTION_STATE', `${takeover.by.who} has taken over the document: pass \`takeover\` to accept that`)
  const isConflict = inbox.state === 'conflict'
  if (isConflict && privateEdits !== 'discard') {
    if (privateEdits !== 'share') fail('ENCRYPTION_STATE', 'pass `privateEdits` to share or discard your edits')
    if (membership.self?.role === 'reader') fail('ENCRYPTION_STATE', 'a reader cannot share private edits')
  }
  // A changed identity is accepted for this document only: replacing a pin takes a fingerprint.
  const pin = inviter && pinOf(keyring, inviter.who)
  if (inviter && (!pin || (!pin.isConfirmed && continues(inviter, pin)))) await pinContact(keyring, inviter)
  if (isConflict && privateEdits === 'share') makeDrafts(bridge, membership)
  else if (isConflict) await discard(bridge, privateIn(bridge, membership))
  // A later takeover needs a confirmation of its own.
  inbox.trust.follow(takeover?.node ?? membership.head, carrier.doc.incarnation)
  await reread(bridge)
}

const privateIn = ({ inbox }: Pick<Bridge<FieldSpecs>, 'inbox'>, { outside }: Membership): Opened[] =>
  inbox.accepted.filter(({ sender }) => outside.has(sender.epoch))

/** Drafts move into the log once the device can read the document, and so can tell whether it has another seed. */
function makeDrafts<S extends FieldSpecs>(bridge: Bridge<S>, membership: Membership): void {
  const { inbox, outbox } = bridge
  for (const envelope of privateIn(bridge, membership))
    if (!inbox.drafts.has(envelope.id)) outbox.write(envelope.part, [envelope], membership.ownSealer)
}

/** Drafts never leave the device, so that a reader can discard them too. */
async function discard<S extends FieldSpecs>(bridge: Bridge<S>, edits: readonly Opened[]): Promise<void> {
  const { carrier, inbox, outbox } = bridge
  if (!edits.every(({ id }) => inbox.drafts.has(id))) return outbox.remove(edits)
  await bridge.flush()
  // An edit that another tab makes at the same moment keeps the changes in place.
  while (carrier.pending > 0) await carrier.discard({ withheld: true })
  outbox.noteSaved()
}

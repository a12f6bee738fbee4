/** Signs an entry of the key log, and has the server append it. */
import type { FieldSpecs } from '@joinery/core'
import { documentPath } from '../../requests/document-path.ts'
import { request } from '../../requests/request.ts'
import { KEYS } from '../content/carrier.ts'
import type { Inspected } from '../content/inspect.ts'
import { hashOfRecord } from '../crypto/signed.ts'
import { digest } from '../crypto/symmetric.ts'
import type { Bridge } from '../document/bridge.ts'
import { fail } from '../errors.ts'
import type { Membership } from '../keys/membership.ts'
import { type MemberChange, memberOf, newMemberId, nextKeyEntry } from '../keys/next-entry.ts'
import { online } from './connection.ts'

/**
 * Appends an entry after the head of `now`, and returns its hash when the document has read it. A first entry makes
 * this person the owner. Rejects with the problem `PRECONDITION_FAILED` if the log has grown meanwhile.
 */
export async function postEntry<S extends FieldSpecs>(
  bridge: Bridge<S>,
  now: Membership,
  change: MemberChange = {},
): Promise<string> {
  const { keyring, options, carrier, inbox } = bridge
  const founder = now.head ? undefined : memberOf(keyring.identity, { id: newMemberId(), role: 'owner', history: true })
  const self = founder ?? now.self
  const pair = self && (self.role === 'owner' || change.takeover) && now.pairOf(self)
  if (!pair) fail('ENCRYPTION_NOT_OWNER', 'you are not an owner of this document')
  const set = [...(founder ? [founder] : []), ...(change.set ?? [])]
  const kept = keptBy(change, now, [...inbox.envelopes.values()])
  const entry = await nextKeyEntry(now, { ...change, set, kept }, { id: self.id, pair })
  const [previous, hash] = [now.head?.hash ?? '', hashOfRecord(entry)]
  const body = { previous, hash, entry, seen: now.held.log.size }
  await request(options.context, 'POST', `${documentPath(options.id)}/keys`, body)
  await online(bridge, () => carrier.doc.root[KEYS].has(`${previous}.${hash}`))
  return hash
}

/** Returns the digests of the envelopes that stay valid although the change ends their author's right to write. */
function keptBy(
  { set = [], remove = [], kept = [], retired = [] }: MemberChange,
  now: Membership,
  envelopes: readonly Inspected[],
): string[] {
  const ended = new Set<string | undefined>([
    ...remove,
    ...set.filter(({ role }) => role === 'reader').map(({ id }) => id),
  ])
  // An owner without history cannot open earlier envelopes, but can tell that they count if they are authentic.
  const counts = ({ verdict, sender }: Inspected): boolean =>
    verdict === 'withheld' ? !!sender?.couldWrite && now.mayWrite(sender) : verdict === 'accepted'
  const isEnded = ({ sender }: Inspected): boolean =>
    !!sender && (ended.has(sender.member) || retired.includes(sender.sign))
  const theirs = envelopes.filter((each) => isEnded(each) && counts(each))
  return [...new Set([...kept, ...theirs.map(({ text }) => digest(text))])]
}

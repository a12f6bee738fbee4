/** Makes a member an owner of a document whose owners have lost their keys or their grants. */
import type { FieldSpecs } from '@joinery/core'
import { readGrants } from '../../sharing/grant-requests.ts'
import type { Bridge } from '../document/bridge.ts'
import { fail } from '../errors.ts'
import type { Membership } from '../keys/membership.ts'
import { retryConflicts } from '../request-failures.ts'
import { online, refuseState, reread } from './connection.ts'
import { postEntry } from './post-entry.ts'

export function takeOver<S extends FieldSpecs>(bridge: Bridge<S>): Promise<void> {
  return retryConflicts(async () => {
    const now = await online(bridge)
    if (bridge.state !== 'ready') refuseState(bridge)
    const { self } = now
    if (self === undefined || self.role === 'owner') return
    const { who } = bridge.keyring.identity
    await requireOrphaned(bridge, now)
    const hash = await postEntry(bridge, now, { set: [{ ...self, who, role: 'owner' }], takeover: true })
    // The device asks even about its own entry if the key log has an earlier key of the person.
    const { takeover } = bridge.inbox.decision?.offer ?? {}
    if (takeover?.node.hash === hash) bridge.inbox.trust.follow(takeover.node, bridge.carrier.doc.incarnation)
    await reread(bridge)
  })
}

/** These conditions prevent mistakes. They rest on the server's word, so the members must confirm in any case. */
async function requireOrphaned<S extends FieldSpecs>(
  { keyring, options }: Bridge<S>,
  { head, names, self }: Membership,
): Promise<void> {
  const roles = new Map((await readGrants(options.context, options.id)).map(({ who, role }) => [who, role]))
  if (roles.get(keyring.identity.who) !== 'owner')
    fail('ENCRYPTION_NOT_OWNER', 'taking over a document needs the grant "owner"')
  for (const { id, role, identity } of head?.members ?? []) {
    const who = names.get(id) ?? ''
    if (role !== 'owner' || roles.get(who) !== 'owner') continue
    const { identities } = await keyring.directory.read(who)
    if (identities.at(-1)?.root === identity) fail('ENCRYPTION_NOT_OWNER', `${who} still owns this document`)
  }
  if (self?.role === 'reader' && head?.members.some(({ role }) => role === 'writer'))
    fail('ENCRYPTION_NOT_OWNER', 'a reader can take over only a document without writers')
}

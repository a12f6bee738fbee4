/** Ends a fork of the key log, by following the remaining branch or by abandoning the others. */
import type { FieldSpecs } from '@joinery/core'
import { type Inspected, inspect, isAccepted } from '../content/inspect.ts'
import { digest } from '../crypto/symmetric.ts'
import type { Bridge } from '../document/bridge.ts'
import { fail } from '../errors.ts'
import { chainOf, descendsFrom, headsOf, type LogNode } from '../keys/key-log.ts'
import { Membership } from '../keys/membership.ts'
import { type MemberChange, memberOf } from '../keys/next-entry.ts'
import { unconfirmedTakeover } from '../keys/takeover.ts'
import { online, reread } from './connection.ts'
import { readIdentitiesOf } from './identities.ts'
import { postEntry } from './post-entry.ts'

export interface Fork {
  readonly heads: readonly LogNode[]
  /** The end of the device's branch, even if another branch has abandoned it. */
  readonly own: Membership
  readonly others: readonly LogNode[]
}

export function forkOf({ held, head }: Membership): Fork {
  const heads = headsOf(held.log)
  // Parents come first.
  const tip = [...held.log.nodes, ...heads].findLast((each) => head && descendsFrom(each, head.hash))
  return { heads, own: new Membership(held, tip), others: heads.filter((each) => each !== tip) }
}

/** @param isWanted is asked about the fork as it is once the device has caught up. */
export async function resolveFork<S extends FieldSpecs>(
  bridge: Bridge<S>,
  isWanted: (pinned: Membership) => boolean = () => true,
): Promise<void> {
  const { inbox, carrier } = bridge
  const pinned = await online(bridge)
  if (inbox.state !== 'forked' || !isWanted(pinned)) return
  const { heads, own, others } = forkOf(pinned)
  const [{ held, head }, tip] = [pinned, own.head]
  if (heads.length > 1 || (tip && !others.every((each) => mayFollow(each, own)))) {
    if (tip === undefined) fail('ENCRYPTION_STATE', 'resolve the fork on a device that had the document before')
    if (unconfirmedTakeover(own, head?.hash))
      fail('ENCRYPTION_STATE', 'a member has taken over the document: resolve the fork on a device that accepted that')
    if (heads.length === 1 && own.self?.role !== 'owner')
      fail(
        'ENCRYPTION_NOT_OWNER',
        'the other branch of the key log is signed by somebody who is not an owner: ask an owner',
      )
    const change = await abandon(others, own, [...inbox.envelopes.values()])
    const { trusted } = await readIdentitiesOf(bridge, own)
    const set = tip.members.flatMap((member) => {
      const identity = trusted.get(own.names.get(member.id) ?? '')
      return identity ? memberOf(identity, member) : []
    })
    await postEntry(bridge, own, { ...change, set })
  } else {
    const next = new Membership(held, tip && heads[0])
    inbox.trust.follow((unconfirmedTakeover(next, head?.hash)?.before ?? next).head, carrier.doc.incarnation)
  }
  await reread(bridge)
  await bridge.compact()
}

export const entriesOnlyIn = (branch: LogNode, own: Membership): LogNode[] =>
  chainOf(branch).filter((node) => !own.chain.includes(node))

/** Returns whether a branch was begun by somebody who is still an owner in `own`, and signed by no former owner. */
function isByOwners(branch: LogNode, own: Membership): boolean {
  const listed = own.chain.flatMap(({ entry }) => entry.set)
  const isOwner = (id: string | undefined) => own.head?.members.some((each) => each.id === id && each.role === 'owner')
  return entriesOnlyIn(branch, own).every(({ signer }, i) => {
    if (own.pairOf(signer)) return true
    if (i === 0) return isOwner(listed.find(({ sign }) => sign === signer.sign)?.id)
    return isOwner(signer.id) || !listed.some(({ id, role }) => id === signer.id && role === 'owner')
  })
}

/** Returns whether to give up `own` for a branch. A removed device could have signed it with a replaced key. */
export function mayFollow(branch: LogNode, own: Membership): boolean {
  const entries = entriesOnlyIn(branch, own)
  const current = own.self?.role === 'owner' ? own.generationOf(own.self) : 0
  const isDoubtful = entries.some(({ signer }) => own.pairOf(signer) && own.generationOf(signer) < current)
  const isChosenByOwner = ({ entry, signer }: LogNode) =>
    entry.overrides.length > 0 && own.head?.members.some(({ role, sign }) => role === 'owner' && sign === signer.sign)
  return isByOwners(branch, own) && (!isDoubtful || entries.some(isChosenByOwner))
}

/**
 * Abandons other branches. If owners made them, their envelopes stay valid, since later edits may depend on them. Their
 * removals are then repeated, or those envelopes would be encrypted again for the removed members.
 */
async function abandon(
  branches: readonly LogNode[],
  own: Membership,
  envelopes: readonly Inspected[],
): Promise<MemberChange> {
  const honest = branches.filter((branch) => isByOwners(branch, own))
  const removed = honest.flatMap((branch) => entriesOnlyIn(branch, own)).flatMap(({ entry }) => entry.remove)
  const views = [own, ...honest.map((branch) => new Membership(own.held, branch))]
  const seen = await Promise.all(
    views.flatMap((view) => envelopes.map((each) => inspect(view, each.text, { earlier: each }))),
  )
  return {
    // Another branch may have withdrawn them.
    pending: [],
    overrides: branches.map(({ hash }) => hash),
    remove: own.head?.members.map(({ id }) => id).filter((id) => id !== own.self?.id && removed.includes(id)) ?? [],
    kept: [...new Set(seen.filter(isAccepted).map(({ text }) => digest(text)))],
  }
}

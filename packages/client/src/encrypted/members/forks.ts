/** Plans the key log entry that ends a fork. */
import { type Inspected, inspect, isAccepted } from '../content/inspect.ts'
import { digest } from '../crypto/symmetric.ts'
import { chainOf, type LogNode } from '../keys/key-log.ts'
import { Membership } from '../keys/membership.ts'
import type { MemberChange } from '../keys/next-entry.ts'

const entriesOnlyIn = (branch: LogNode, own: Membership): LogNode[] =>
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
export async function abandon(
  branches: readonly LogNode[],
  own: Membership,
  envelopes: readonly Inspected[],
): Promise<MemberChange> {
  const honest = branches.filter((branch) => isByOwners(branch, own))
  const removed = honest.flatMap((branch) => entriesOnlyIn(branch, own)).flatMap(({ entry }) => entry.remove)
  const views = [own, ...honest.map((branch) => new Membership(own.held, branch))]
  const seen = await Promise.all(views.flatMap((view) => envelopes.map((each) => inspect(view, each.text, each))))
  return {
    overrides: branches.map(({ hash }) => hash),
    remove: own.head?.members.map(({ id }) => id).filter((id) => id !== own.self?.id && removed.includes(id)) ?? [],
    kept: [...new Set(seen.filter(isAccepted).map(({ text }) => digest(text)))],
  }
}

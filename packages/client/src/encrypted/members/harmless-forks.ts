/**
 * An owner who removes a member after a restore cannot know whether the log has lost entries, and forks it if they
 * return. Ending such a fork repeats the removals and loses nothing, so it needs no decision. No I/O.
 */
import { chainOf, type LogNode } from '../keys/key-log.ts'
import { Membership } from '../keys/membership.ts'
import { isTakeover } from '../keys/takeover.ts'
import { entriesOnlyIn, forkOf, mayFollow } from './forks.ts'

/** Whether `resolveFork` on this device would keep the effect of every entry. */
export function isHarmless(pinned: Membership): boolean {
  const { heads, own, others } = forkOf(pinned)
  const [tip, [head, ...further]] = [own.head, others]
  if (tip === undefined || head === undefined || further.length > 0) return false
  const other = new Membership(own.held, head)
  const [ours, theirs] = [entriesOnlyIn(tip, other), entriesOnlyIn(head, own)]
  if (own.chain[0] !== other.chain[0] || [...ours, ...theirs].some(isTakeover)) return false
  if (heads.length === 1) return ours.every(onlyRemoves) && hasRepeated(head, ours) && mayFollow(head, own)
  if (own.self?.role !== 'owner' || own.needsRenewal || removedBy(theirs).includes(own.self.id)) return false
  if (!mayAbandon(theirs, tip)) return false
  // If either side could end the fork, only one may, or they would fork the log again.
  return !mayAbandon(ours, head) || tip.hash < head.hash
}

const removedBy = (nodes: readonly LogNode[]): string[] => nodes.flatMap(({ entry }) => entry.remove)

/** An entry may also list a member again, to record their grant. */
function onlyRemoves({ entry, parent }: LogNode): boolean {
  const isUnchanged = entry.set.every(({ sign, role, history }) =>
    parent?.members.some((each) => each.sign === sign && each.role === role && each.history === history),
  )
  return isUnchanged && entry.overrides.length === 0
}

/** Whether the entries are only removals, signed with keys that still belong to owners in the branch that stays. */
function mayAbandon(nodes: readonly LogNode[], staying: LogNode): boolean {
  const isOwner = ({ signer }: LogNode) =>
    staying.members.some(({ role, sign }) => role === 'owner' && sign === signer.sign)
  return nodes.every((node) => onlyRemoves(node) && isOwner(node))
}

/** Whether a branch has abandoned these entries, and lacks everybody whom they remove. */
function hasRepeated(head: LogNode, nodes: readonly LogNode[]): boolean {
  const [last, removed] = [nodes.at(-1)?.hash ?? '', removedBy(nodes)]
  const isAbandoned = chainOf(head).some(({ entry }) => entry.overrides.includes(last))
  return isAbandoned && !head.members.some(({ id }) => removed.includes(id))
}

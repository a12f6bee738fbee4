/** Precedence rules for conflicting updates about a member. */
import type { MemberNews, MemberState, NodeId } from '../messages/messages.ts'

/**
 * The largest jump in incarnation number accepted from a third party. Honest updates stay below it. Without a limit, a
 * malicious member could claim the maximum number, which the affected member could not refute with a higher one.
 */
export const HEARSAY_STEP = 65_536

const rank: Readonly<Record<MemberState, number>> = { alive: 0, suspect: 1, dead: 2, left: 3 }

/** The higher incarnation number wins. For equal numbers, the worse state wins. */
function isNewer(news: MemberNews, than: MemberNews): boolean {
  if (news.incarnation !== than.incarnation) return news.incarnation > than.incarnation
  return rank[news.state] > rank[than.state]
}

/** Returns whether `news` replaces `known`. A member's own update can override a forged incarnation number. */
export function replaces(by: NodeId, news: MemberNews, known: MemberNews): boolean {
  const isOwn = by === news.node
  if (isNewer(news, known)) return isOwn || news.incarnation <= known.incarnation + HEARSAY_STEP
  return isOwn && news.incarnation + HEARSAY_STEP < known.incarnation
}

export function isGone({ state }: MemberNews): boolean {
  return state === 'dead' || state === 'left'
}

/** Times how long members are unreachable. A node cannot tell a partition from a member that has stopped. */
import type { MemberState } from '@joinery/sync/replication'

export class Partitions {
  /** An outage begins with the suspicion, but counts only once the member is declared dead. */
  readonly #outages = new Map<string, { readonly sinceMs: number; isConfirmed: boolean }>()

  /** Records a member's new state. If the member is back, returns the seconds for which it was unreachable. */
  update(node: string, state: MemberState, nowMs: number): number | undefined {
    const outage = this.#outages.get(node) ?? { sinceMs: nowMs, isConfirmed: false }
    if (state === 'dead') outage.isConfirmed = true
    if (state === 'suspect' || state === 'dead') this.#outages.set(node, outage)
    else this.#outages.delete(node)
    return state === 'alive' && outage.isConfirmed ? (nowMs - outage.sinceMs) / 1000 : undefined
  }

  /** Returns the duration of the longest current outage, and drops those of members that the node has forgotten. */
  longestSeconds(members: readonly { readonly node: string }[], nowMs: number): number {
    const known = new Set(members.map(({ node }) => node))
    let longestMs = 0
    for (const [node, { sinceMs, isConfirmed }] of this.#outages) {
      if (!known.has(node)) this.#outages.delete(node)
      else if (isConfirmed) longestMs = Math.max(longestMs, nowMs - sinceMs)
    }
    return longestMs / 1000
  }
}

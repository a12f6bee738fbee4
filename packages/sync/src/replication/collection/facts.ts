/** The facts that the members of a round compare. */
import { addHash, type Hash64, ZERO } from '../hash64.ts'
import type { NodeId, RosterEntry } from '../messages/messages.ts'
import { hashName } from '../placement/owners.ts'
import { firstOf, incarnationsFrom, isDeleted, isIdle } from '../placement/replicas.ts'
import type { Site } from '../placement/site.ts'

function entriesOf({ parts }: Site): RosterEntry[] {
  return parts.roster?.entries.filter(({ hasLeft }) => !hasLeft) ?? []
}

/** Returns the nodes that must agree to a round, including this one. */
export function membersOf(site: Site): NodeId[] {
  return entriesOf(site).map(({ node }) => node)
}

export function hashOfMembers(site: Site): Hash64 {
  return entriesOf(site).reduce((sum, { node, storeId }) => addHash(sum, hashName(`${storeId} ${node}`)), ZERO)
}

/** Returns the sum of a document's digest items if all of its incarnations are deleted, stored and not in use. */
export function sumOfTombstones(site: Site, document: string): Hash64 | undefined {
  const { index } = site.parts.documents
  let sum: Hash64 | undefined
  for (const key of incarnationsFrom(site, firstOf(site, document))) {
    const replica = index.peek(key)
    const item = index.itemOf(key)
    if (item === undefined || !isDeleted(site, key) || (replica !== undefined && !isIdle(replica))) return undefined
    sum = addHash(sum ?? ZERO, item)
  }
  return sum
}

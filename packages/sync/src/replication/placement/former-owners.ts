/** Tells from the history of the placement document where a document that has not arrived may be. */
import type { NodeId } from '../messages/messages.ts'
import { type Layout, ownersUnder, type Placement } from './layout.ts'
import { formerPlacementsMax } from './limits.ts'
import { openPlacement, placementKey, readPlacement } from './placement-document.ts'
import type { Site } from './site.ts'

const histories = new WeakMap<Layout, readonly Placement[]>()

/** Whether all nodes that once owned a document together are silent or given up, so that no other need have it. */
export function isStranded(site: Site, document: string, silent: readonly NodeId[]): boolean {
  if (silent.length === 0) return false
  const heard = new Set([site.options.node, ...site.others().filter((node) => !silent.includes(node))])
  const history = histories.get(site.layout) ?? replay(site)
  histories.set(site.layout, history)
  return history.some((placement) => {
    const owners = ownersUnder(placement, document)
    return owners.some((node) => silent.includes(node)) && !owners.some((node) => heard.has(node))
  })
}

/** Returns the latest placements, or none once the document's history has been compacted. */
function replay({ parts, options }: Site): Placement[] {
  const changes = parts.documents.index.peek(placementKey)?.histories?.changesBeyond(new Map()) ?? []
  const document = openPlacement(changes.slice(0, -formerPlacementsMax), options.newActor())
  return changes.slice(-formerPlacementsMax).map((change) => {
    document.apply(change)
    return readPlacement(document)
  })
}

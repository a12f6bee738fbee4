/** Tries the owners of a document in turn. */
import type { NodeId } from '../messages/messages.ts'
import { ownerMsMax } from './limits.ts'
import type { Site } from './site.ts'

/** The pause after all owners were tried. They may be about to learn of a new placement. */
const PAUSE_MS = 250

interface Attempts {
  /** The owner to try first. */
  readonly first?: NodeId | undefined
  /** Calls one owner, and calls `next` if that fails. */
  readonly attempt: (owner: NodeId, next: () => void) => void
  readonly giveUp: (owners: readonly NodeId[]) => void
}

export function tryOwners(site: Site, document: string, { first, attempt, giveUp }: Attempts): void {
  const { context } = site.parts
  const untilMs = context.nowMs + ownerMsMax
  const tried = new Set<NodeId>()
  const next = (): void => {
    const owners = ownersByPreference(site, document, first)
    const owner = owners.find((node) => !tried.has(node) && site.isUp(node))
    if (context.nowMs >= untilMs) giveUp(owners)
    else if (owner === undefined) {
      tried.clear()
      site.delays.after(PAUSE_MS, next)
    } else {
      tried.add(owner)
      attempt(owner, next)
    }
  }
  next()
}

/** The order is stable, so that a node reads from the owner that it has written to. It may include this node. */
function ownersByPreference(site: Site, document: string, first: NodeId | undefined): NodeId[] {
  const { rule, owners } = site.layout.shardOf(document)
  const rank = (node: NodeId): number => {
    if (!site.isResponsive(node)) return 3
    return node === first ? 0 : 1 + Number(site.parts.choice.isForeign(node))
  }
  // The rule may have been removed since the access began.
  return (rule === undefined ? site.others() : owners).toSorted((a, b) => rank(a) - rank(b))
}

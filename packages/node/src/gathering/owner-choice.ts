/** Chooses the owner to ask for each document: the first of some candidates that owns it. */
import { pushTo } from '@joinery/core/internal'
import type { Holdings } from '@joinery/sync/placement'

/** The documents for each node. Those that no candidate owns are listed under undefined. */
type Groups = ReadonlyMap<string | undefined, readonly string[]>

export class OwnerChoice {
  readonly #holdings: Holdings
  /** Every search asks for the same list of documents. */
  readonly #latest = new WeakMap<readonly string[], { readonly premises: string; readonly groups: Groups }>()

  constructor(holdings: Holdings) {
    this.#holdings = holdings
  }

  ownerOf(document: string, candidates: readonly string[]): string | undefined {
    const owners = this.#holdings.ownersOf(document)
    return owners === undefined ? candidates[0] : candidates.find((node) => owners.includes(node))
  }

  group(documents: readonly string[], candidates: readonly string[]): Groups {
    const premises = JSON.stringify([this.#holdings.version, candidates])
    const latest = this.#latest.get(documents)
    if (latest?.premises === premises) return latest.groups
    const groups = new Map<string | undefined, string[]>()
    for (const document of documents) pushTo(groups, this.ownerOf(document, candidates), document)
    this.#latest.set(documents, { premises, groups })
    return groups
  }
}

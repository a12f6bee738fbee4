/** Implements `NodePlacement`. */
import type { Listing, PlacedEngine, PlacementChange, PlacementPlan, PlacementRule } from '@joinery/sync/placement'
import { checkDocumentName } from '../current-incarnations.ts'
import type { NodeParts } from '../node-parts.ts'
import { currentRemarks } from '../remarks.ts'
import type { Dropper } from './dropper.ts'
import type { NodePlacement, NodePlacementStatus } from './types.ts'

export class Controls implements NodePlacement {
  readonly #node: NodeParts
  readonly #placed: PlacedEngine
  readonly #dropper: Dropper
  readonly #listings = new Map<number, Listing>()

  constructor(node: NodeParts, placed: PlacedEngine, dropper: Dropper) {
    this.#node = node
    this.#placed = placed
    this.#dropper = dropper
  }

  place(rule: PlacementRule): Promise<void> {
    return this.#change({ kind: 'place', rule })
  }

  plan(...changes: readonly PlacementChange[]): PlacementPlan {
    return this.#placed.plan(...changes)
  }

  unplace(pattern: string): Promise<void> {
    return this.#change({ kind: 'unplace', pattern })
  }

  retire(node: string): Promise<void> {
    return this.#change({ kind: 'retire', node })
  }

  declare(node: string): Promise<void> {
    return this.#change({ kind: 'declare', node })
  }

  owners(document: string): readonly string[] | undefined {
    checkDocumentName(document)
    return this.#placed.ownersOf(document)?.slice()
  }

  async list(): Promise<Listing> {
    // All names are routed while the placement is unreadable.
    const hasAll = this.#placed.status() === undefined && !this.#placed.isRouted('')
    if (hasAll) return { documents: this.#node.documents.incarnations.documents(), unanswered: [] }
    let asked = 0
    await this.#node.ask((ticket) => {
      asked = ticket
      return { type: 'list', ticket }
    }, false)
    const listing = this.#listings.get(asked) as Listing
    this.#listings.delete(asked)
    currentRemarks().isBehind ||= listing.isBehind === true
    return listing
  }

  listed({ ticket, documents, unanswered, isBehind }: Listing & { readonly ticket: number }): void {
    this.#listings.set(ticket, { documents, unanswered, ...(isBehind && { isBehind }) })
    this.#node.outcomes.admitted(ticket, [])
  }

  status(): NodePlacementStatus | undefined {
    const status = this.#placed.status()
    const { isErasing, residue } = this.#dropper
    return status && { ...status, isErasing, ...(residue !== undefined && { residue }) }
  }

  async #change(change: PlacementChange): Promise<void> {
    await this.#node.ask((ticket) => ({ type: 'change-placement', ticket, change }))
  }
}

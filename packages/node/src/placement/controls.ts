/** Implements `NodePlacement`. */
import {
  type Listing,
  type PlacedEngine,
  type PlacementChange,
  PlacementError,
  type PlacementPlan,
  type PlacementRule,
} from '@joinery/sync/placement'
import { checkDocumentName } from '../current-incarnations.ts'
import type { NodeParts } from '../node-parts.ts'
import { addRemarks } from '../remarks.ts'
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
    return this.#checked({ kind: 'place', rule })
  }

  unplace(pattern: string): Promise<void> {
    return this.apply({ kind: 'unplace', pattern })
  }

  retire(node: string, options?: { readonly acceptLoss?: boolean }): Promise<void> {
    return this.#checked({ kind: 'retire', node, ...options })
  }

  declare(node: string): Promise<void> {
    return this.apply({ kind: 'declare', node })
  }

  async #checked(change: PlacementChange): Promise<void> {
    this.#placed.draft(change)
    await this.#lossOf(change)
    await this.apply(change)
  }

  plan(...changes: readonly PlacementChange[]): PlacementPlan {
    return this.#placed.plan(...changes)
  }

  /** Like `plan`, but also asks the nodes whether a retirement would give up data. */
  async rehearse(...changes: readonly PlacementChange[]): Promise<PlacementPlan> {
    const plan = this.plan(...changes)
    const losses = await Promise.all(changes.map((change) => this.#lossOf(change)))
    return { ...plan, warnings: [...plan.warnings, ...losses.flat()] }
  }

  /** Makes changes in order, and returns their joint plan. Makes none if one is invalid. */
  async change(...changes: readonly PlacementChange[]): Promise<PlacementPlan> {
    const plan = await this.rehearse(...changes)
    for (const change of changes) await this.apply(change)
    return plan
  }

  /** A retired node that is down counts as empty, so the last moment to notice its data is before that. */
  async #lossOf(change: PlacementChange): Promise<string[]> {
    if (change.kind !== 'retire' || change.node === this.#node.options.node) return []
    const { length } = (await this.list()).unanswered
    if (length === 0 || this.#placed.isResponsive(change.node)) return []
    const gap = `no node has answered for ${length === 1 ? 'a shard' : `${length} shards`}; ${change.node} may have the data`
    if (change.acceptLoss) return [`${gap}, which is given up`]
    throw new PlacementError(
      'PLACEMENT_INVALID',
      `${gap}: start ${change.node} again, or retire it with --accept-loss (acceptLoss)`,
    )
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
    addRemarks(listing)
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

  /** Makes a change without checking what it costs. */
  async apply(change: PlacementChange): Promise<void> {
    await this.#node.ask((ticket) => ({ type: 'change-placement', ticket, change }))
  }
}

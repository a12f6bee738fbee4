/** Tells in which document each machine is, and in which it belongs. See `DESIGN.md`. */
import type { Gatherer } from '@joinery/node/internal'
import type { Scheduler } from '@joinery/sync'
import type { Division } from '../model/shards.ts'
import type { VmFilter } from '../model/types.ts'
import type { Records, RecordsOptions, Row } from '../view/records.ts'
import type { VmSources } from '../view/vms.ts'
import { isBookkeeping, MOVE, type Move } from './cargo.ts'
import { documentIn, documentsOf, type Home, homeOf } from './names.ts'

/** Longer than it takes to gather a list. */
const RECENT_MS = 15_000

export interface HomeSources extends VmSources {
  readonly vms: Records
  /** The rows `move` and `gone.FIELD` of the machines' documents. */
  readonly moves: Records
}

export class Homes implements Division {
  /** The documents of the common home, and of every region that has or had a rule. */
  readonly documents: Set<string> = new Set(documentsOf(undefined))
  /** The regions that have a rule. */
  #ruled: ReadonlySet<string> = new Set()
  readonly #regions = new Set<string>()
  readonly #sources: () => HomeSources
  readonly #scheduler: Pick<Scheduler, 'nowMs'>
  readonly #listeners = new Set<(id: string | undefined) => void>()
  #leftMs = Number.NEGATIVE_INFINITY

  constructor(sources: () => HomeSources, scheduler: Pick<Scheduler, 'nowMs'>) {
    this.#sources = sources
    this.#scheduler = scheduler
  }

  /** The regions that have or had a rule. While there are none, no machine moves and removals leave no trace. */
  get regions(): ReadonlySet<string> {
    return this.#regions
  }

  /** Whether a machine may have left one of this node's documents while a list was being gathered. */
  get hasRecentDeparture(): boolean {
    return this.#regions.size > 0 && this.#scheduler.nowMs() < this.#leftMs + RECENT_MS
  }

  follow({ current, removed }: Gatherer['patterns']): void {
    this.#ruled = new Set(current.flatMap((pattern) => homeOf(pattern) ?? []))
    for (const region of [...this.#ruled, ...removed.flatMap((pattern) => homeOf(pattern) ?? [])]) {
      this.#regions.add(region)
      for (const document of documentsOf(region)) this.documents.add(document)
    }
  }

  /** Calls the listener with the id of each machine whose home may have changed, or with undefined to check all. */
  watch(listener: (id: string | undefined) => void): void {
    this.#listeners.add(listener)
  }

  mayMove(id: string | undefined): void {
    for (const listener of this.#listeners) listener(id)
  }

  /** The options of the records `moves`. Their documents are read only once a region has had a rule. */
  get moveRows(): Pick<RecordsOptions, 'division' | 'kind' | 'isShown' | 'isContested' | 'onChange'> {
    const documents = () => (this.#regions.size > 0 ? this.documents : new Set<string>()).values()
    return {
      division: { documents: { [Symbol.iterator]: documents }, documentOf: (id) => this.documentOf(id) },
      kind: 'vm',
      isShown: isBookkeeping,
      isContested: () => false,
      onChange: (id) => {
        const mayHaveLeft = id === undefined || this.placesOf(id).some((document) => this.moveIn(document, id))
        if (mayHaveLeft) this.#leftMs = this.#scheduler.nowMs()
        this.mayMove(id)
      },
    }
  }

  documentOf(id: string): string {
    return documentIn(this.#homeOf(id), id)
  }

  /** A machine stays where it is unless its node is in a region with a rule. */
  targetOf(id: string): string {
    const region = this.#regionOf(id)
    return region !== undefined && this.#ruled.has(region) ? documentIn(region, id) : this.documentOf(id)
  }

  /** Returns the document in which a new machine of a node belongs, unless that is the common one. */
  birthplaceOf(id: string, node: string): string | undefined {
    const region = this.#sources().nodeRecords.get(node)?.region
    const isRuled = typeof region === 'string' && this.#ruled.has(region)
    return isRuled && this.#homeOf(id) === undefined ? documentIn(region, id) : undefined
  }

  /** Returns the documents in which a machine may have rows. */
  placesOf(id: string): string[] {
    return [undefined, ...this.#regions].map((home) => documentIn(home, id))
  }

  moveIn(document: string, id: string): Move | undefined {
    return this.#sources().moves.getIn(document, id)?.[MOVE] as Move | undefined
  }

  /** Returns the machines of some documents, for a list. It includes those that are leaving, and new arrivals. */
  within(documents: readonly string[]): VmSources['vms'] {
    const { vms } = this.#sources()
    const names = new Set(documents)
    const shownIn = (document: string, id: string): Row | undefined =>
      names.has(document) && this.moveIn(document, id)?.phase !== 'left' ? vms.getIn(document, id) : undefined
    const elsewhere = (id: string) =>
      this.placesOf(id)
        .map((document) => shownIn(document, id))
        .find((row) => row !== undefined)
    return {
      get: (id) => shownIn(this.documentOf(id), id) ?? (this.#regions.size > 0 ? elsewhere(id) : undefined),
      ids: () => vms.ids(),
      naturalIds: () => vms.naturalIds(),
    }
  }

  /** Returns the documents that a list needs. Those of other regions are spared, so they may be unreachable. */
  documentsFor({ node, region }: VmFilter): string[] {
    const { assignments, nodeRecords } = this.#sources()
    const wanted = region ?? (node === undefined ? undefined : nodeRecords.get(node)?.region)
    if (typeof wanted !== 'string' || !this.#ruled.has(wanted)) return [...this.documents]
    const strays = assignments.ids().filter((id) => this.#homeOf(id) !== wanted && this.#regionOf(id) === wanted)
    return [...new Set([...documentsOf(wanted), ...strays.map((id) => this.documentOf(id))])]
  }

  #homeOf(id: string): Home {
    const home = this.#regions.size === 0 ? undefined : this.#sources().assignments.get(id)?.home
    return typeof home === 'string' && this.#regions.has(home) ? home : undefined
  }

  #regionOf(id: string): string | undefined {
    const { assignments, nodeRecords } = this.#sources()
    const node = assignments.get(id)?.node
    return typeof node === 'string' ? (nodeRecords.get(node)?.region as string | undefined) : undefined
  }
}

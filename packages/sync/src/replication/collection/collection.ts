/** Removes the tombstones that all members of the roster have. DESIGN.md explains why no document returns. */
import type { NodeId } from '../messages/messages.ts'
import type { PlacedInput, PlacedOutput } from '../placement/ports.ts'
import type { Site } from '../placement/site.ts'
import { Coordinator } from './coordinator.ts'
import { Epochs } from './epochs.ts'
import { membersOf } from './facts.ts'
import { Fence } from './fence.ts'
import type { CollectionInput, CollectionStatus } from './ports.ts'
import { Voter } from './voter.ts'

export interface CollectionParts {
  /** Returns the documents that this node is fetching or borrowing. */
  readonly accessed: () => Iterable<string>
  readonly isHandingOver: () => boolean
}

/** Tombstones that are being removed from the store. */
interface Removal {
  readonly documents: ReadonlySet<string>
  /** The writes that create these documents again. The removal would delete them. */
  readonly held: PlacedOutput[]
}

export class Collection {
  readonly #site: Site
  readonly #epochs: Epochs
  readonly #voter: Voter
  readonly #fence: Fence
  readonly #coordinator: Coordinator | undefined
  #removal: Removal | undefined
  #collected = 0
  /** The last epoch that this node was told of and could not enter. */
  #missed: { readonly by: NodeId; readonly epoch: number } | undefined

  constructor(site: Site, { accessed, isHandingOver }: CollectionParts) {
    const { epochRecord, keepDeleted } = site.options
    const epochs = new Epochs(site, epochRecord)
    this.#site = site
    this.#epochs = epochs
    this.#voter = new Voter(site, {
      epochs,
      inTransit: () => [...site.parts.pusher.documents(), ...site.parts.transfers.documents(), ...accessed()],
      isBusy: () => this.#removal !== undefined || isHandingOver(),
      onClosed: () => this.#fence.greet(),
    })
    this.#fence = new Fence(site, {
      epochs,
      isVoting: () => this.#voter.round !== undefined,
      onLaterEpoch: (from, epoch) => this.#follow(from, epoch),
    })
    const commit = (epoch: number): boolean => this.#voter.round === epoch && this.#enter(epoch)
    this.#coordinator = keepDeleted && new Coordinator(site, { ...keepDeleted, epochs, commit })
  }

  start(): void {
    this.#coordinator?.start()
  }

  status(): CollectionStatus {
    return {
      tombstones: this.#site.parts.documents.index.deletedCount,
      epoch: this.#epochs.current,
      collected: this.#collected,
      waitingFor: this.#coordinator?.waitingFor ?? [],
      ...(this.#missed && { fencedBy: this.#missed.by }),
    }
  }

  /** Returns the inputs that the engine gets in place of one from the host. */
  admit(input: PlacedInput): readonly PlacedInput[] {
    if (input.type === 'message') return this.#fence.received(input)
    return input.type === 'peer' ? this.#fence.connected(input) : [input]
  }

  /** Returns the outputs that the host gets in place of those of the engine. */
  release(outputs: readonly PlacedOutput[]): readonly PlacedOutput[] {
    if (this.#epochs.current === 0) return outputs
    return outputs.flatMap((output) => {
      if (output.type === 'send') return { ...output, bytes: this.#fence.stamp(output.bytes) }
      if (output.type !== 'write' || !this.#removal?.documents.has(output.write.document)) return output
      this.#removal.held.push(output)
      return []
    })
  }

  handle({ type }: CollectionInput): void {
    if (type === 'epoch-stored') this.#epochs.stored()
    else if (type === 'collected') {
      for (const write of this.#removal?.held ?? []) this.#site.outputs.push(write)
      this.#removal = undefined
    } else if (this.#missed !== undefined) this.#enter(this.#missed.epoch)
  }

  /** A node may enter an epoch if it has promised to, or has never had any of a cluster's documents. */
  #follow(by: NodeId, epoch: number): void {
    const { parts, outputs } = this.#site
    const { roster } = parts
    const isNew = roster?.isRestored === false && roster.entries.every(({ state }) => state !== 'synced')
    if (isNew || epoch === this.#epochs.promised) this.#enter(epoch)
    else if (!this.#epochs.isStoring) {
      if (this.#missed === undefined) outputs.push({ type: 'fenced', by })
      this.#missed = { by, epoch }
      roster?.setFencedBy(by)
    }
  }

  /** Returns false if another record is being stored. */
  #enter(epoch: number): boolean {
    if (this.#epochs.isStoring) return false
    this.#epochs.store({ epoch }, () => this.#entered(epoch))
    return true
  }

  #entered(epoch: number): void {
    const site = this.#site
    const { blocked, roster } = site.parts
    const lives = this.#voter.remove(epoch)
    if (lives.length > 0) {
      this.#removal = { documents: new Set(lives.map(({ document }) => document)), held: [] }
      this.#collected += lives.length
      site.outputs.push({ type: 'collect', lives })
    }
    // These arrived in the last epoch, and may hold content of the removed documents.
    blocked.discard()
    this.#missed = undefined
    roster?.setFencedBy(undefined)
    this.#voter.close()
    this.#fence.greet(membersOf(site).filter((node) => node !== site.options.node))
    this.#fence.greet()
  }
}

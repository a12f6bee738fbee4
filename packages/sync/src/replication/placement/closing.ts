/**
 * The last step before a node drops a shard: it tells each owner which slices are now complete there, waits until all
 * have recorded that, and then strikes them from its own record. So at all times some node can vouch for each slice.
 */
import type { NodeId } from '../messages/messages.ts'
import type { Shard } from './layout.ts'
import type { Site } from './site.ts'
import { complete } from './wire.ts'

const RETRY_MS = 500

/** The closing of the shards that leave this node under one layout. */
export class Closing {
  readonly #site: Site
  readonly #version: string
  /** The shards that each owner has yet to record. A call to it is under way or planned. */
  readonly #untold = new Map<NodeId, Set<Shard>>()
  readonly #onClosed = new Map<Shard, () => void>()

  constructor(site: Site) {
    this.#site = site
    this.#version = site.layout.version
  }

  untold(owner: NodeId): Shard[] {
    return [...(this.#untold.get(owner) ?? [])]
  }

  /** Call this once all owners have confirmed all documents of a shard. `then` may start to drop them. */
  close(shard: Shard, then: () => void = () => {}): void {
    const { coverage, delays } = this.#site
    if (coverage.within(shard).size === 0) {
      coverage.whenRecorded(then)
      return
    }
    this.#onClosed.set(shard, then)
    for (const owner of shard.owners) {
      if (!this.#untold.has(owner)) delays.after(0, () => this.#tell(owner))
      this.#untold.set(owner, (this.#untold.get(owner) ?? new Set<Shard>()).add(shard))
    }
  }

  #tell(owner: NodeId): void {
    const { caller, coverage, delays, layout } = this.#site
    if (layout.version !== this.#version) return
    const shards = this.untold(owner)
    if (shards.length === 0) this.#untold.delete(owner)
    else if (!this.#site.isResponsive(owner)) delays.after(RETRY_MS, () => this.#tell(owner))
    else {
      const slices = coverage.slicing.encode(shards.map((shard) => coverage.within(shard)))
      caller.call(owner, complete, { version: this.#version, slices }, (isRecorded) => {
        if (isRecorded) for (const shard of shards) this.#told(owner, shard)
        delays.after(isRecorded ? 0 : RETRY_MS, () => this.#tell(owner))
      })
    }
  }

  #told(owner: NodeId, shard: Shard): void {
    const { coverage, layout } = this.#site
    this.#untold.get(owner)?.delete(shard)
    if (layout.version !== this.#version || shard.owners.some((each) => this.#untold.get(each)?.has(shard))) return
    coverage.remove(coverage.within(shard))
    coverage.whenRecorded(this.#onClosed.get(shard) as () => void)
    this.#onClosed.delete(shard)
  }
}

/** @param onAdded is called when this node has learnt of further complete slices. */
export function serveClosings(site: Site, onAdded: () => void): void {
  site.callee.serve(complete, (_, { version, slices }, respond) => {
    const { coverage, layout, isBlind } = site
    if (version !== layout.version || isBlind || coverage.isBusy) return respond(false)
    coverage.add(coverage.slicing.decode(slices))
    coverage.whenRecorded(() => respond(true))
    onAdded()
  })
}

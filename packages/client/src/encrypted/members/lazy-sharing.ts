/** Loads the management of a document's members when it is first needed, which is never while offline. */
import type { FieldSpecs } from '@joinery/core'
import type { Bridge } from '../document/bridge.ts'
import { loadOnline } from '../on-demand.ts'
import type { Review } from './review.ts'
import type { Sharing } from './sharing.ts'

export class LazySharing<S extends FieldSpecs> {
  readonly #bridge: Bridge<S>
  #sharing: Sharing<S> | undefined
  #isWatched = false

  constructor(bridge: Bridge<S>) {
    this.#bridge = bridge
  }

  get isLoaded(): boolean {
    return this.#sharing !== undefined
  }

  async load(): Promise<Sharing<S>> {
    if (this.#sharing) return this.#sharing
    const code = await loadOnline()
    const sharing = this.#sharing ?? new code.Sharing(this.#bridge)
    this.#sharing = sharing
    if (this.#isWatched) sharing.reconciler.watch()
    return sharing
  }

  /** Returns the latest review, and keeps it up to date from now on. */
  watch(): Review | undefined {
    this.#isWatched = true
    this.#sharing?.reconciler.watch()
    return this.#sharing?.reconciler.review
  }

  /** Brings the key log in line with the grants if this device can. A failure is reported in the status. */
  async check(): Promise<void> {
    const bridge = this.#bridge
    if (!bridge.carrier.isLive) return
    try {
      await (this.#sharing ?? (await this.load())).reconciler.check()
    } catch (error) {
      // A failed import counts as being offline, which `report` would hide.
      if (bridge.carrier.isLive) bridge.error = error as Error
      bridge.changed.emit()
    }
  }
}

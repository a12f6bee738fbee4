/** The subscribers of a document, and the delivery of events to them. */

import type { Patch } from '../kernel/patch.ts'
import type { Site } from '../kernel/site.ts'
import { type ChangeRecord, readChangeRecord } from './change.ts'
import type { DocEvent } from './doc-types.ts'

const NO_PATCHES: readonly Patch[] = []

interface Subscription {
  readonly listener: (event: DocEvent) => void
  /** The number of events emitted before the listener subscribed. It does not receive those events. */
  readonly after: number
}

const NO_LISTENERS: readonly Subscription[] = []

/** `record` is not an own property, so that logged or forwarded events do not contain the change twice. */
class ChangeEvent implements DocEvent {
  declare readonly origin: DocEvent['origin']
  declare readonly header: DocEvent['header']
  declare readonly bytes: Uint8Array
  declare readonly patches: readonly Patch[]
  readonly #record: ChangeRecord

  constructor(origin: DocEvent['origin'], record: ChangeRecord, patches: readonly Patch[]) {
    this.origin = origin
    this.header = record.header
    this.bytes = record.bytes
    this.patches = patches
    this.#record = record
  }

  get record(): ChangeRecord {
    // A proxy or a deep clone of the event lacks the private field.
    return #record in this ? this.#record : readChangeRecord((this as ChangeEvent).bytes)
  }
}

export class Events {
  #listeners: readonly Subscription[] = NO_LISTENERS
  /** Events held back until the whole bundle has been accepted. */
  #held: DocEvent[] | undefined
  /** Events to be delivered. Queuing keeps them in order when a listener makes a change. */
  readonly #untold: DocEvent[] = []
  #telling = false
  /** The number of events emitted and delivered. `#told` includes the event being delivered. */
  #emitted = 0
  #told = 0

  get heard(): boolean {
    return this.#listeners.length > 0
  }

  /** Whether the most recently applied changes may still be rolled back. */
  get holding(): boolean {
    return this.#held !== undefined
  }

  subscribe(listener: (event: DocEvent) => void): () => void {
    const subscription = { listener, after: this.#emitted }
    this.#listeners = [...this.#listeners, subscription]
    return () => {
      this.#listeners = this.#listeners.filter((one) => one !== subscription)
    }
  }

  /** Begins to record patches, if there are subscribers. */
  record(site: Site): readonly Patch[] {
    if (this.#listeners.length === 0) return NO_PATCHES
    const patches: Patch[] = []
    site.patches = patches
    return patches
  }

  /** Holds events until `release` or `drop`. */
  hold(): void {
    this.#held = []
  }

  release(): void {
    const held = this.#held ?? []
    this.#held = undefined
    for (const event of held) this.#push(event)
    this.#tell()
  }

  drop(): void {
    this.#held = undefined
  }

  changed(origin: DocEvent['origin'], record: ChangeRecord, patches: readonly Patch[]): void {
    this.emit(new ChangeEvent(origin, record, patches))
  }

  emit(event: DocEvent): void {
    if (this.#held) {
      this.#held.push(event)
      return
    }
    this.#push(event)
    this.#tell()
  }

  #push(event: DocEvent): void {
    this.#emitted += 1
    this.#untold.push(event)
  }

  #tell(): void {
    if (this.#telling) return
    this.#telling = true
    for (const event of this.#untold) {
      this.#told += 1
      this.#tellOne(event)
    }
    // Setting the length to 0 would free the array's storage, which the next event allocates again.
    while (this.#untold.length > 0) this.#untold.pop()
    this.#telling = false
  }

  #tellOne(event: DocEvent): void {
    for (const { listener, after } of this.#listeners) {
      if (after >= this.#told) continue
      try {
        listener(event)
      } catch (error) {
        void Promise.reject(error)
      }
    }
  }
}

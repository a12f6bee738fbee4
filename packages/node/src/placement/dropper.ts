/**
 * Removes handed-over documents from the store, and later erases them from its files. Erasing rewrites the files, so it
 * runs once per handover. A stored marker makes sure that it also runs after a crash.
 */
import type { Store } from '@joinery/sync'
import type { IncarnationKey } from '@joinery/sync/replication'
import type { IncarnationStore } from '../incarnation-store.ts'
import type { Marker } from './marker.ts'

/** Calls must not overlap. A call that failed can be repeated. */
export class Dropper {
  readonly #store: Store
  readonly #incarnations: IncarnationStore
  readonly #unerased: Marker
  #hasFailed = false
  /** Whether the files are being rewritten, other than in a retry after a failure. */
  isFirstErasureRunning = false
  residue: string | undefined

  constructor(store: Store, incarnations: IncarnationStore, unerased: Marker) {
    this.#unerased = unerased
    this.#store = store
    this.#incarnations = incarnations
  }

  get isErasing(): boolean {
    return this.#unerased.isSet
  }

  async drop(incarnations: readonly IncarnationKey[]): Promise<void> {
    await this.#unerased.set(true)
    await this.#incarnations.forget(incarnations)
  }

  async erase(): Promise<void> {
    this.isFirstErasureRunning = !this.#hasFailed
    try {
      await this.#scrub()
    } finally {
      this.isFirstErasureRunning = false
      this.#hasFailed = this.isErasing
    }
  }

  async #scrub(): Promise<void> {
    this.residue =
      this.#store.forget === undefined
        ? 'the store does not implement forget(), so it keeps the documents that were handed over'
        : residueOf(await this.#store.scrub?.())
    await this.#unerased.set(false)
  }
}

/** Rewords the notes of the built-in stores, which describe the erasure of a person on a server. */
function residueOf(note: string | undefined): string | undefined {
  return note?.startsWith("LevelDB's MANIFEST")
    ? "the content of the handed-over documents is erased, but their names may remain in LevelDB's MANIFEST and LOG files"
    : note?.replace('stop the server', 'stop the node')
}

/** One refresh: learns from openings, records the server's listing, and spends the budget in order of rank. */
import { ClientError } from '@joinery/http-client/common'
import type { Entry } from './catalog.ts'
import { Copies, type RefreshOptions } from './copies.ts'
import { applyListing, type Listing } from './listing.ts'
import { PinnedFiles } from './pinned-files.ts'
import { countOpening, rank } from './score.ts'
import { collectionOf } from './settings.ts'
import { storedIds } from './stored-copy.ts'

/** The budget counts as spent once this many documents in a row do not fit. */
const MISFITS_MAX = 4

/** Returns the size of the copies among `entries`. */
function bytesOf(entries: readonly Entry[]): number {
  return entries.reduce((sum, { copy, bytes = 0 }) => sum + (copy ? bytes : 0), 0)
}

function savesData(): boolean {
  const { navigator } = globalThis as { navigator?: { connection?: { saveData?: boolean } } }
  return navigator?.connection?.saveData === true
}

export class Refresh {
  readonly #options: RefreshOptions
  readonly #copies: Copies
  #error: Error | undefined
  #failures = 0

  constructor(options: RefreshOptions) {
    this.#options = options
    this.#copies = new Copies(options)
  }

  /** Returns the first error that did not stop the refresh. */
  async run(listing: Listing): Promise<Error | undefined> {
    const { context, catalog } = this.#options
    this.#error = listing.error
    catalog.summary.completed = undefined
    await this.#findCopies()
    // Learn before applying the listing, or the user's own edits would seem to have predicted the openings.
    await this.#learn()
    applyListing(catalog, listing)
    await catalog.save()
    try {
      await this.#spend(listing.error === undefined)
      if (!this.#error) catalog.summary.completed = { atMs: context.host.nowMs() }
    } finally {
      await catalog.save()
    }
    return this.#error
  }

  /** Reconciles the catalog with the storage, where the application adds and removes copies too. */
  async #findCopies(): Promise<void> {
    const { context, settings, catalog } = this.#options
    const stored = await storedIds(context, settings)
    for (const [id, entry] of catalog.entries) {
      entry.error = undefined
      if (!stored.has(id)) Object.assign(entry, { copy: undefined, asOfMs: undefined })
    }
    const added = [...stored].filter((id) => !catalog.entries.get(id)?.copy)
    await this.#each(added, async (id) => {
      const { openedAtMs } = await this.#copies.measure(id)
      // Before the first listing, every copy comes from an opening.
      if (openedAtMs && catalog.summary.listedAtMs === undefined) catalog.entry(id).opened = [1, openedAtMs]
    })
  }

  async #learn(): Promise<void> {
    const { catalog, context } = this.#options
    const { summary, entries } = catalog
    for await (const opening of catalog.takeOpenings()) {
      summary.weights = countOpening(summary.weights, entries, opening, () => context.host.random())
    }
  }

  async #spend(isListingComplete: boolean): Promise<void> {
    const { client, context, settings, catalog } = this.#options
    const pins = new Set([...settings.pinned, ...(await catalog.pins())].filter((id) => collectionOf(settings, id)))
    for (const [id, entry] of catalog.entries) {
      if (!pins.has(id)) entry.renewedAtMs = undefined
      if (!pins.has(id) || !settings.files) entry.files = undefined
      if (!entry.listed && !entry.copy) catalog.entries.delete(id)
    }
    const existing = [...pins].filter((id) => !isListingComplete || catalog.entries.has(id))
    await this.#each(existing, (id) => this.#copies.updatePin(id))
    const files = new PinnedFiles(client, context)
    await files.release(catalog)
    const others = rank(catalog.summary.weights, catalog.entries, context.host.nowMs()).filter((id) => !pins.has(id))
    const unlisted = others.filter((id) => !catalog.entry(id).listed)
    if (isListingComplete || !savesData()) await this.#each(unlisted, (id) => this.#copies.update(id))
    if (savesData()) return
    const room =
      settings.bytesMax - (await files.bytes()) - bytesOf([...existing, ...unlisted].map((id) => catalog.entry(id)))
    const listed = others.filter((id) => catalog.entry(id).listed)
    await this.#fill(listed, room)
    await this.#trim(listed, room)
  }

  /** Fetches the documents that fit. Sizes are known only after a fetch, so it stops trying after a few misfits. */
  async #fill(ids: readonly string[], room: number): Promise<void> {
    const { catalog, settings } = this.#options
    let [left, misfits] = [room, 0]
    const charge = (bytes: number): boolean => {
      const fits = bytes <= left
      if (fits) left -= bytes
      misfits = fits ? 0 : misfits + 1
      return fits
    }
    await this.#each(ids, async (id) => {
      const entry = catalog.entry(id)
      if (!entry.copy && this.#failures >= settings.limits.failuresMax) return
      if (entry.bytes !== undefined) {
        if (charge(entry.bytes)) await this.#copies.update(id)
      } else if (left > 0 && misfits < MISFITS_MAX) {
        await this.#copies.update(id)
        charge(bytesOf([entry]))
      }
    })
  }

  /** Evicts the copies that do not fit, now that their sizes are known. */
  async #trim(ids: readonly string[], room: number): Promise<void> {
    let left = room
    await this.#each(ids, async (id) => {
      const { copy, bytes = 0, error } = this.#options.catalog.entry(id)
      if (!copy) return
      const fits = bytes <= left
      if (fits) left -= bytes
      if (error === undefined) await (fits ? this.#copies.update(id) : this.#copies.evict(id))
    })
  }

  /** Starts the tasks in order, a few at a time. Records their errors, and throws only if the refresh is aborted. */
  async #each(ids: readonly string[], task: (id: string) => Promise<void>): Promise<void> {
    const { settings, signal } = this.#options
    const queue = ids.values()
    const work = async (): Promise<void> => {
      for (const id of queue) if (!signal.aborted) await task(id).catch((error: Error) => this.#failed(id, error))
    }
    await Promise.all(Array.from({ length: Math.min(ids.length, settings.limits.fetchesMax) }, work))
    signal.throwIfAborted()
  }

  #failed(id: string, error: Error): void {
    if (this.#options.signal.aborted) return
    this.#options.catalog.entry(id).error = error.message
    const code = error instanceof ClientError ? error.code : 'CLIENT_STORAGE'
    this.#error ??= new ClientError(code, `cannot refresh "${id}": ${error.message}`, { cause: error })
    if (code !== 'CLIENT_REFUSED') this.#failures += 1
  }
}

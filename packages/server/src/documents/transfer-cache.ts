/**
 * An LRU cache of catch-up payloads, keyed by document and transfer id. It lets clients that join together share one
 * snapshot, and lets an interrupted transfer resume.
 */
import type { CatchUp, DocumentKey } from '@joinery/sync'
import { RecentlyUsed, type RecentlyUsedOptions } from './recently-used.ts'

export interface Transfers {
  get(name: string): CatchUp | undefined
  /** Caches a payload if it has a transfer id, and returns it. */
  keep(catchUp: CatchUp): CatchUp
  /** Drops all payloads of an incarnation that has ended. */
  forget(incarnation: string): void
}

export class TransferCache {
  readonly #bytesMax: number
  readonly #kept: RecentlyUsed<CatchUp>

  constructor(options: RecentlyUsedOptions) {
    this.#bytesMax = options.bytesMax
    this.#kept = new RecentlyUsed(options)
  }

  get byteLength(): number {
    return this.#kept.bytes
  }

  /** Returns a cache scoped to one document. Transfer ids depend on client input, so they are not globally unique. */
  of({ tenant, id }: DocumentKey): Transfers {
    // JSON contains no line breaks, so the prefix is unique to the document.
    const document = `${JSON.stringify([tenant, id])}\n`
    return {
      get: (name) => this.#kept.get(document + name),
      keep: (catchUp) => {
        const { transfer, payload } = catchUp
        if (transfer !== '' && payload.length <= this.#bytesMax) {
          this.#kept.set(document + transfer, catchUp, payload.length)
        }
        return catchUp
      },
      forget: (incarnation) => {
        const prefix = `${document}${incarnation}/`
        for (const name of this.#kept.names()) if (name.startsWith(prefix)) this.#kept.delete(name)
      },
    }
  }

  evict(fraction: number): void {
    this.#kept.evict(fraction)
  }

  sweep(): void {
    this.#kept.sweep()
  }
}

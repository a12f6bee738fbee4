/** Limits the catch-up payloads that are being sent. Each stays in memory until its client has received it. */
import { type CatchUp, type DocumentKey, SessionRefusal } from '@joinery/sync'
import { nameOf } from '../../documents/document-name.ts'
import type { Bounds } from './bounds.ts'
import type { Ledgers } from './ledgers.ts'

const RETRY_MS = 1_000

export class Downloads {
  readonly #ledgers: Ledgers
  readonly #bounds: Bounds
  /** The name of each download's document. */
  readonly #active = new Map<CatchUp, string>()

  constructor(ledgers: Ledgers, bounds: Bounds) {
    this.#ledgers = ledgers
    this.#bounds = bounds
  }

  /** Refuses a subscription before its document is read in vain. Clients of one document can share a payload. */
  requireRoom(key: DocumentKey): void {
    if (![...this.#active.values()].includes(nameOf(key))) this.#require(this.#ledgers.peek(key)?.content.bytes ?? 0)
  }

  begin(key: DocumentKey, catchUp: CatchUp): CatchUp {
    const { payload } = catchUp
    if (payload.length <= this.#bounds.concurrentWeightMax) return catchUp
    if (!this.#payloads().includes(payload)) this.#require(payload.length)
    const download: CatchUp = { ...catchUp, release: () => void this.#active.delete(download) }
    this.#active.set(download, nameOf(key))
    return download
  }

  #payloads(): Uint8Array[] {
    return [...new Set([...this.#active.keys()].map(({ payload }) => payload))]
  }

  #require(bytes: number): void {
    if (this.#active.size === 0 || bytes <= this.#bounds.concurrentWeightMax) return
    if (this.#payloads().reduce((sum, { length }) => sum + length, bytes) <= this.#bounds.loadable.bytes) return
    throw new SessionRefusal('unavailable', 'other large documents are being sent', { retryAfterMs: RETRY_MS })
  }
}

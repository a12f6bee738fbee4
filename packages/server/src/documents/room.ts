/**
 * Keeps a document within `documentBytesMax` during one write. The sum of the weights of its changes is the estimate.
 * Only when that exceeds the limit is the document encoded and weighed.
 */
import { CoreError, type Doc, isSnapshot, purgeExpired } from '@joinery/core'
import { type DocumentKey, type NewEntry, SessionRefusal } from '@joinery/sync'
import { ServerError } from '../errors.ts'
import type { ServiceContext } from './context.ts'
import { labelOf } from './document-name.ts'
import { refuseLate, requireNotRefused } from './late-refusal.ts'
import type { LoadedDocument } from './loaded-document.ts'
import { totalWeight, weightOf, weightOfEntries } from './weight.ts'

export interface RoomOptions extends Pick<ServiceContext, 'hooks' | 'onWarning'> {
  readonly documentBytesMax: number
}

/** A change of up to this part of the limit is applied to a full document, because it may overwrite or delete. */
const TRIED_PART = 1 / 5
const RECOVERY_RETRY_MS = 900_000

export class Room {
  readonly #key: DocumentKey
  readonly #options: RoomOptions
  #weight: number
  /** The limit, or the weight of a document that is stored above it: such a document may shrink. */
  #weightMax: number | undefined
  /** How much of the estimate has turned out to be overwritten or deleted content. */
  obsoleteWeight = 0
  /** The changes that were made to the document to make room. They must be stored with the write. */
  readonly purges: Uint8Array[] = []

  constructor(key: DocumentKey, loaded: LoadedDocument | undefined, options: RoomOptions) {
    this.#key = key
    this.#options = options
    this.#weight = loaded?.doc === undefined ? 0 : loaded.weight
  }

  /** Calls `apply` for a client's change or snapshot. Throws `SessionRefusal` before that, or `LateRefusal` after. */
  admit<A>(doc: Doc, change: Uint8Array, apply: () => A): A {
    const { documentBytesMax, hooks } = this.#options
    requireNotRefused(change)
    const weightMax = this.#ceiling(doc)
    const weight = weightOf(change)
    const mayTry = change.length <= documentBytesMax * TRIED_PART || isSnapshot(change)
    const isHopeless = weight > weightMax || !(mayTry || this.#isWithin(doc, weightMax - weight))
    if (isHopeless || hooks.loadGuard?.admit(this.#key, change) === false) throw this.#refusalOf(change)
    const applied = apply()
    this.#weight += weight
    return this.#fits(doc, weightMax) ? applied : refuseLate(change, this.#refusalOf(change))
  }

  /** Call the result with the entries of a request's edit. It throws `LIMIT_EXCEEDED` if they do not fit. */
  beforeEdit(doc: Doc): (entries: readonly NewEntry[]) => void {
    const weightMax = this.#ceiling(doc)
    const { loadGuard } = this.#options.hooks
    return (entries) => {
      this.#weight += weightOfEntries(entries)
      if (this.#fits(doc, weightMax) && loadGuard?.admitEdited(this.#key, entries) !== false) return
      throw new ServerError('LIMIT_EXCEEDED', this.#tooLarge())
    }
  }

  /** Returns the weight that this write may reach. The first call must precede all changes. */
  #ceiling(doc: Doc): number {
    const { documentBytesMax } = this.#options
    this.#weightMax ??= this.#isWithin(doc, documentBytesMax) ? documentBytesMax : this.#weight
    return this.#weightMax
  }

  #fits(doc: Doc, weightMax: number): boolean {
    if (this.#isWithin(doc, weightMax)) return true
    // A document keeps deleted content for a while, so deleting makes room only with a purge.
    const purges = purgeExpired(doc, { ageMsMax: Number.NEGATIVE_INFINITY }) as Uint8Array[]
    this.purges.push(...purges)
    this.#weight += totalWeight(purges)
    return purges.length > 0 && this.#isWithin(doc, weightMax)
  }

  #isWithin(doc: Doc, weightMax: number): boolean {
    if (this.#weight <= weightMax) return true
    try {
      const weight = weightOf(doc.snapshot())
      this.obsoleteWeight += this.#weight - weight
      this.#weight = weight
    } catch (error) {
      // A document with unknown types cannot be encoded, so the estimate stands.
      if (!(error instanceof CoreError)) throw error
    }
    return this.#weight <= weightMax
  }

  #tooLarge(): string {
    const limit = `documentBytesMax (${this.#options.documentBytesMax} bytes, including structure)`
    return `the change would make the document "${this.#key.id}" exceed ${limit}: delete content, or use another document`
  }

  #refusalOf(change: Uint8Array): SessionRefusal {
    if (!isSnapshot(change)) return new SessionRefusal('payload_too_large', this.#tooLarge())
    // Clients report this code and try again. After a final refusal, they would give up silently.
    const message = `the lost changes cannot be recovered, because ${this.#tooLarge()}`
    const refusal = new SessionRefusal('quota_exceeded', message, { retryAfterMs: RECOVERY_RETRY_MS })
    this.#options.onWarning?.(`${labelOf(this.#key)} could not be recovered from a device`, refusal)
    return refusal
  }
}

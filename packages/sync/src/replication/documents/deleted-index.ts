/**
 * The index of deleted documents. A deletion is remembered as long as a peer that still has the document may return.
 * Only the name and digest item stay in memory; the tombstone is read from the store on demand.
 */
import { type Hash64, hashText, readHash } from '../hash64.ts'

export class DeletedIndex {
  /** Digest items by document name. Items are kept as strings, so that the inverse map can share their memory. */
  readonly #itemOf = new Map<string, string>()
  readonly #nameOf = new Map<string, string>()

  get size(): number {
    return this.#itemOf.size
  }

  add(name: string, item: Hash64): void {
    const text = hashText(item)
    this.#itemOf.set(name, text)
    this.#nameOf.set(text, name)
  }

  has(name: string): boolean {
    return this.#itemOf.has(name)
  }

  /** Removes a document and returns its digest item, or undefined if it is not in the index. */
  take(name: string): Hash64 | undefined {
    const text = this.#itemOf.get(name)
    if (text === undefined) return undefined
    this.#itemOf.delete(name)
    this.#nameOf.delete(text)
    return readHash(text)
  }

  itemOf(name: string): Hash64 | undefined {
    const text = this.#itemOf.get(name)
    return text === undefined ? undefined : readHash(text)
  }

  nameOf(item: Hash64): string | undefined {
    return this.#nameOf.get(hashText(item))
  }

  names(): IterableIterator<string> {
    return this.#itemOf.keys()
  }

  *items(): Iterable<Hash64> {
    for (const text of this.#nameOf.keys()) yield readHash(text)
  }
}

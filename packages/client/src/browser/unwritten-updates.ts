/**
 * Server updates not yet written to the main store. They are copied to `localStorage` when an edit may depend on them
 * and when the page unloads, so that both updates and edits are available offline after a reload.
 */
import { fromBase64, toBase64 } from '@joinery/core/base64'

/** Above this size, updates are committed immediately, because each edit may copy all of them. */
const BYTES_MAX = 32_768

interface Texts {
  setItem(key: string, text: string): void
  removeItem(key: string): void
}

export class UnwrittenUpdates {
  readonly #texts: Texts
  readonly #key: string
  readonly #updates = new Set<Uint8Array>()
  #bytes = 0
  #isKept = true

  constructor(texts: Texts, key: string) {
    this.#texts = texts
    this.#key = key
  }

  get isFull(): boolean {
    return this.#bytes > BYTES_MAX
  }

  /** Returns a function to call when the storage has the update. */
  add(update: Uint8Array): () => void {
    this.#updates.add(update)
    this.#bytes += update.length
    this.#isKept = false
    return () => {
      this.#updates.delete(update)
      this.#bytes -= update.length
      if (this.#updates.size > 0) return
      this.#texts.removeItem(this.#key)
      this.#isKept = true
    }
  }

  /** Copies the updates to `localStorage`. Returns whether they would all survive closing the page. */
  keep(): boolean {
    this.#isKept &&= this.#updates.size === 0 || this.#key in this.#texts
    if (this.#isKept || this.isFull) return this.#isKept
    try {
      this.#texts.setItem(this.#key, [...this.#updates].map((update) => toBase64(update)).join())
      this.#isKept = true
    } catch {
      // Ignore the error if `localStorage` is full: the return value reports the failure.
    }
    return this.#isKept
  }
}

/** Decodes the updates that a page has saved. */
export function readUpdates(text: string): Uint8Array[] {
  try {
    return text.split(',').map((update) => fromBase64(update))
  } catch {
    // Another script corrupted the value. The server will resend the updates.
    return []
  }
}

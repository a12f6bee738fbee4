/** Keeps the documents of a list open, so that all of them are on the device and up to date. */
import type { LiveDoc } from '../document/types.ts'

/** Maximum concurrent fetches, so that documents opened by the application are not starved. */
const FETCHED_MAX = 16

type Held = Pick<LiveDoc, 'close'> & { readonly loaded: Promise<void> }

export class KeptDocuments {
  readonly #open: (id: string) => Held
  readonly #held = new Map<string, Held>()
  #waiting: string[] = []
  #fetching = 0

  constructor(open: (id: string) => Held) {
    this.#open = open
  }

  /** Sets the documents to keep open, and closes all others. */
  keep(ids: readonly string[]): void {
    const wanted = new Set(ids)
    for (const [id, document] of this.#held) {
      if (wanted.has(id)) continue
      this.#held.delete(id)
      document.close().catch(() => {
        // Ignore storage errors: `client.status` reports them.
      })
    }
    this.#waiting = ids.filter((id) => !this.#held.has(id)).reverse()
    this.#fetch()
  }

  #fetch(): void {
    while (this.#fetching < FETCHED_MAX) {
      const id = this.#waiting.pop()
      if (id === undefined) return
      const document = this.#opened(id)
      if (document === undefined) continue
      this.#held.set(id, document)
      this.#fetching += 1
      const next = (): void => {
        this.#fetching -= 1
        this.#fetch()
      }
      document.loaded.then(next, next)
    }
  }

  #opened(id: string): Held | undefined {
    try {
      return this.#open(id)
    } catch {
      // Skip the document: the client is closed, or the application has it open with another schema.
      return undefined
    }
  }
}

/**
 * Purges expired content in the documents that a node stores, also in those that nobody edits. Every node does so, each
 * at another time, and so normally finds that the first has done the work.
 */
import type { SchemaDoc } from '@joinery/core'
import { expire, nextExpiryMs } from '@joinery/core/internal'
import type { NodeParts } from './node-parts.ts'

export class Expiry {
  readonly #node: NodeParts
  readonly #mayWrite: (document: string) => boolean
  /** When the content of each document expires next. One that is missing has changed, or has not been read yet. */
  readonly #dueMs = new Map<string, number>()
  readonly #unsubscribe: () => void
  #cancel: (() => void) | undefined

  constructor(node: NodeParts, mayWrite: (document: string) => boolean) {
    this.#node = node
    this.#mayWrite = mayWrite
    this.#unsubscribe = node.documents.subscribe(({ document }) => this.#dueMs.delete(document))
    const [random = 0] = node.options.randomBytes(1)
    this.#sweepAfter((node.limits.expirySweepMs * (256 + random)) / 512)
  }

  stop(): void {
    this.#unsubscribe()
    this.#cancel?.()
    this.#cancel = undefined
  }

  #sweepAfter(ms: number): void {
    this.#cancel = this.#node.options.scheduler.after(ms, () => void this.#sweep())
  }

  async #sweep(): Promise<void> {
    const { documents, options, limits } = this.#node
    for (const document of documents.incarnations.documents()) {
      if (this.#cancel === undefined) return
      if ((this.#dueMs.get(document) ?? 0) > options.wallMs()) continue
      await this.#purge(document).catch(() => {
        // The next sweep tries again. The engine reports a failing store and a damaged document by itself.
      })
    }
    if (this.#cancel !== undefined) this.#sweepAfter(limits.expirySweepMs)
  }

  async #purge(document: string): Promise<void> {
    const { documents, ask } = this.#node
    const write = (doc: SchemaDoc): Uint8Array | undefined => {
      const [change] = expire(doc)
      if (change === undefined) this.#dueMs.set(document, nextExpiryMs(doc))
      return change
    }
    while (this.#mayWrite(document)) {
      const life = documents.existing(document)
      const headers = await ask((ticket) => ({ type: 'edit', life, ticket, write }), true, undefined, false)
      if (headers.length === 0) return
      documents.changed(document, 'local')
    }
  }
}

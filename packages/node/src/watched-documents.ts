/** Notifies listeners of each applied change, and sends `reset` when a document is loaded, recreated or deleted. */
import type { Patch, SchemaDoc } from '@joinery/core'

/** A notification about a watched document. */
export type DocumentEvent =
  /** Anything may have changed. Read the document again. */
  | { readonly type: 'reset' }
  | {
      readonly type: 'change'
      readonly origin: 'local' | 'remote'
      readonly patches: readonly Patch[]
      /** The changed document. Must not be modified. */
      readonly doc: SchemaDoc
    }

/** Receives document events. Runs inside the replication engine, so it must not throw or change anything. */
export type DocumentListener = (event: DocumentEvent) => void

export class WatchedDocuments {
  readonly #listeners = new Map<string, Set<DocumentListener>>()
  /** The documents whose changes this class already subscribes to. */
  readonly #heard = new WeakSet<SchemaDoc>()

  /** @param open the document, if it is in memory. */
  watch(document: string, listener: DocumentListener, open: SchemaDoc | undefined): () => void {
    const listeners = this.#listeners.get(document) ?? new Set()
    this.#listeners.set(document, listeners)
    listeners.add(listener)
    if (open !== undefined) this.#hear(document, open)
    return () => {
      if (listeners.delete(listener) && listeners.size === 0) this.#listeners.delete(document)
    }
  }

  /** @param isBegun whether the document is new. If so, change events cover all content and no `reset` is sent. */
  opened(document: string, doc: SchemaDoc, isBegun: boolean): void {
    if (!this.#listeners.has(document)) return
    this.#hear(document, doc)
    // Deferred, because a listener that read the document now would still see the old content.
    if (!isBegun) queueMicrotask(() => this.reset(document))
  }

  reset(document: string): void {
    this.#tell(document, { type: 'reset' })
  }

  #hear(document: string, doc: SchemaDoc): void {
    if (this.#heard.has(doc)) return
    this.#heard.add(doc)
    doc.subscribe(({ origin, patches }) => this.#tell(document, { type: 'change', origin, patches, doc }))
  }

  #tell(document: string, event: DocumentEvent): void {
    for (const listener of this.#listeners.get(document) ?? []) listener(event)
  }

  clear(): void {
    this.#listeners.clear()
  }
}

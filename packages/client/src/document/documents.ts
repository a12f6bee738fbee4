/** A client's documents, one handle per id. */

import type { FieldSpecs, Schema, Seed, TypeTable } from '@joinery/core'
import { explain, usesSeeds } from '@joinery/core/internal'
import { refuse } from '@joinery/http-client/common'
import { builtIn } from '../common/features.ts'
import { Listeners } from '../common/listeners.ts'
import { untilSent } from '../common/until-sent.ts'
import { type HandleHooks, LiveDocument, type LiveDocumentOptions } from './handle.ts'
import type { OpenDoc, OpenOptions } from './types.ts'

/** A document of any schema. */
export type Document = LiveDocument<FieldSpecs>

/** The documents behind the handles that applications have. */
export const handles: WeakMap<object, Document> = new WeakMap()

export interface DocumentsHooks extends HandleHooks {
  /**
   * Called before the application opens or removes a document, so that a feature can stop using it. The storage is not
   * accessed until the result has resolved.
   */
  beforeUse?(id: string): Promise<void> | void
  /** Returns the options that a schema's migrations require of a new replica. */
  migrating?(schema: Schema): Migrating | undefined
}

interface Migrating {
  readonly types: TypeTable
  readonly incarnationSuffix: string
}

export interface DocumentsOptions extends Pick<LiveDocumentOptions<FieldSpecs>, 'context' | 'connection' | 'onStatus'> {
  /** Whether a closed document keeps its edits in storage. */
  readonly isDurable: () => boolean
  readonly features: Iterable<DocumentsHooks>
  /** Emitted when the status of the client or of a document may have changed. */
  readonly changed: Listeners<[]>
  /** Returns why the client has no connection or storage. */
  readonly failure: () => Error | undefined
}

interface Opened {
  readonly document: Document
  seed: Seed | undefined
  /** The application's open count. */
  count: number
}

export class Documents {
  readonly #options: DocumentsOptions
  readonly #documents = new Map<string, Opened>()
  /** Documents that are open, or closed but still writing to storage. */
  readonly living: Set<Document> = new Set()
  /** Emitted when a document is opened. */
  readonly begun: Listeners<[Document]> = new Listeners()
  /** Emitted when a document is closed. `isWaiting` is true if it has edits left to send. */
  readonly ended: Listeners<[Document, isWaiting: boolean]> = new Listeners()
  /** Emitted when a document is removed from this device or deleted on the server. */
  readonly removed: Listeners<[id: string, isDeleted?: true]> = new Listeners()
  /** Close and forget operations in progress, by document id. Reopening a document waits for them. */
  readonly #ending = new Map<string, Promise<void>>()
  #isClosing = false
  #tellClosing!: () => void
  /** Resolves when the client starts to close. */
  readonly closing: Promise<void> = new Promise<void>((resolve) => {
    this.#tellClosing = resolve
  })

  constructor(options: DocumentsOptions) {
    this.#options = options
  }

  /** Throws `CLIENT_ARGUMENT` if the document is already open with another schema or seed. */
  open<S extends FieldSpecs>(id: string, schema: Schema<S>, options: OpenOptions): OpenDoc<S> {
    const { seed } = options
    const after = this.#acquire(id)
    if (usesSeeds && seed && seed.schema !== schema)
      refuse('CLIENT_ARGUMENT', explain('the seed has a different schema'))
    const migrating = builtIn(this.#options.features, 'migrating')(schema as Schema)
    const { type = 'doc', types = migrating?.types } = options
    const opened =
      this.#documents.get(id) ?? this.#begin({ ...migrating, id, schema: schema as Schema, type, types, seed, after })
    const { document } = opened
    if (
      document.options.schema !== (schema as Schema) ||
      (usesSeeds && seed && seed.actor !== (opened.seed ?? seed).actor)
    ) {
      refuse('CLIENT_ARGUMENT', explain(`"${id}" is open with another schema or seed`))
    }
    // Show a late seed in a microtask: the caller may be rendering while other components show the document.
    if (usesSeeds && seed && !opened.seed)
      queueMicrotask(() => {
        document.replicas.showSeed(seed)
        document.touch()
      })
    opened.seed ??= seed
    for (const part of document.parts) part.open?.()
    opened.count += 1
    return document.facade as unknown as OpenDoc<S>
  }

  #begin(options: Omit<LiveDocumentOptions<FieldSpecs>, keyof DocumentsOptions | 'release'>): Opened {
    const { id, seed } = options
    const release = async (): Promise<void> => {
      opened.count -= 1
      if (opened.count === 0 && this.#documents.get(id) === opened) await this.#end(document)
    }
    const document: Document = new LiveDocument({ ...this.#options, ...options, release })
    const opened = { document, seed, count: 0 }
    this.#documents.set(id, opened)
    handles.set(document.facade, document)
    this.living.add(document)
    this.begun.emit(document)
    return opened
  }

  /** Resolves when features and earlier handles have stopped using a document. */
  async #acquire(id: string): Promise<void> {
    await Promise.all([...[...this.#options.features].map((feature) => feature.beforeUse?.(id)), this.#ending.get(id)])
  }

  #end(document: Document): Promise<void> {
    const { id } = document
    this.#documents.delete(id)
    const ended = this.#whenLoaded(document).finally(() => {
      this.living.delete(document)
      const { pending, connection } = document.status
      this.ended.emit(document, pending > 0 && connection !== 'refused' && this.#options.isDurable())
      this.#options.onStatus()
    })
    return this.#holdBack(id, ended)
  }

  /**
   * Waits for a document to load, so that its unsent edits are known, and then closes it. Skips the wait if the client
   * is closing.
   */
  async #whenLoaded(document: Document): Promise<void> {
    // `doc.ready` reports load errors. Unsent edits then stay in the storage.
    if (!document.isReady) await Promise.race([Promise.allSettled([document.ready]), this.closing])
    try {
      const sending = !this.#isClosing && this.sendUnstored(document)
      if (sending) await sending
    } finally {
      await document.end()
    }
  }

  /** Sends the edits that no storage has or is about to have. Returns undefined if there are none. */
  sendUnstored(document: Document): Promise<void> | undefined {
    const { context, changed, connection, failure, isDurable } = this.#options
    const left = (): number => {
      const { pending, undurable } = document.replica
      return !isDurable() ? pending : context.isStorageFull() ? Math.min(pending, undurable) : 0
    }
    if (left() === 0) return undefined
    const sent = untilSent(context, {
      what: `edits of "${document.id}"`,
      left,
      isStuck: () => document.isClosed || connection() === 'offline' || !!document.replica.refusal,
      cause: () => document.status.lastError ?? failure(),
      listen: (listener) => changed.add(listener),
    })
    return sent.catch((error: unknown) => {
      // A full storage is tried until it takes the edits, or the client closes and reports them.
      if (!isDurable()) throw error
    })
  }

  /** Makes newly opened handles for `id` wait until `task` has settled. */
  async #holdBack(id: string, task: Promise<void>): Promise<void> {
    const over = task.catch(() => {
      // Ignore the error here: `task` is returned to the caller below.
    })
    this.#ending.set(id, over)
    await over
    if (this.#ending.get(id) === over) this.#ending.delete(id)
    return task
  }

  isOpen(id: string): boolean {
    return this.#documents.has(id)
  }

  /** Removes a document by calling `run`. Throws `CLIENT_DOCUMENT_OPEN` if the document is open. */
  async remove(id: string, run: () => Promise<void>): Promise<void> {
    const after = this.#acquire(id)
    if (this.isOpen(id)) refuse('CLIENT_DOCUMENT_OPEN', explain(`"${id}" is still open`))
    await this.#holdBack(id, after.then(run))
    this.removed.emit(id)
  }

  /** Returns a promise while a document is closing or being removed. */
  ending(id: string): Promise<void> | undefined {
    return this.#ending.get(id)
  }

  /** Refreshes all documents after a possible connection change. */
  touch(): void {
    for (const document of this.living) if (!document.isClosed) document.touch()
  }

  /** Closes all documents and waits for their writes. */
  async close(): Promise<void> {
    this.#isClosing = true
    this.#tellClosing()
    for (const { document } of this.#documents.values()) void this.#end(document)
    await Promise.all(this.#ending.values())
  }
}

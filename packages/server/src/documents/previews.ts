/** Runs writes on a copy of the document, so that a policy can preview their effect. */
import { CoreError, Doc, type Patch } from '@joinery/core'
import { type DocumentKey, documentValue, OperationError } from '@joinery/sync'
import { ServerError } from '../errors.ts'
import type { WritePreview } from '../policy/policy.ts'
import type { DocumentType } from '../types.ts'
import { Arrivals } from './arrivals.ts'
import type { ExistingDocument, LoadedDocument } from './loaded-document.ts'
import { newHead } from './outcome.ts'
import { storedActorOf } from './run-actor.ts'

export interface PreviewsOptions {
  readonly registry: {
    load(key: DocumentKey): Promise<LoadedDocument | undefined>
    locked<A>(key: DocumentKey, task: () => Promise<A>): Promise<A>
  }
  readonly newDocument: (incarnation?: string) => Doc
}

export interface Rehearsal {
  readonly type: DocumentType
  /** The incarnation to use if the write creates the document. */
  readonly incarnation?: string
  /** Brings the copy to the state that the author had before the write. */
  readonly prepare?: (doc: Doc) => void
  readonly write: (copy: ExistingDocument) => unknown
}

export class Previews {
  readonly #options: PreviewsOptions

  constructor(options: PreviewsOptions) {
    this.#options = options
  }

  /** Previews a write under the document's lock. Takes time linear in the document's size. */
  of(key: DocumentKey, { type, incarnation, prepare, write }: Rehearsal): Promise<WritePreview> {
    const { registry } = this.#options
    return registry.locked(key, async () => {
      const copy = await this.#copy(key, type, incarnation)
      const { doc } = copy
      prepare?.(doc)
      const before = documentValue(doc, type)
      const patches: Patch[] = []
      doc.subscribe((event) => {
        for (const patch of event.patches)
          patches.push(type === 'doc' ? patch : { ...patch, path: patch.path.slice(1) })
      })
      try {
        await write(copy)
        return { before, patches }
      } catch (error) {
        // An invalid write gets an empty preview. It is rejected later with its own error.
        if (isRefusal(error)) return { before, patches: [] }
        throw error
      }
    })
  }

  async #copy(key: DocumentKey, type: DocumentType, incarnation?: string): Promise<ExistingDocument> {
    const loaded = await this.#options.registry.load(key)
    if (loaded?.doc !== undefined) {
      // Use the server's persistent actor, because the write may need that actor's share of a bounded counter.
      const actor = storedActorOf(loaded.doc)
      return { ...loaded, doc: Doc.load(loaded.doc.snapshot(), { actor }) }
    }
    const doc = this.#options.newDocument(incarnation)
    return { head: newHead(key, doc, { type, base: 0 }), doc, arrivals: new Arrivals(), bytes: 0, weight: 0 }
  }
}

function isRefusal(error: unknown): boolean {
  return [CoreError, OperationError, ServerError].some((type) => error instanceof type)
}

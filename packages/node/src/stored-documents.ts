/** Reads and writes the documents in this node's own store, whatever the placement says. */
import type { ChangeHeader, Doc, SchemaDoc } from '@joinery/core'
import type { WriteChange } from '@joinery/sync/replication'
import { internalsOf, type NodeParts } from './node-parts.ts'
import type { AwaitCopy } from './second-copies.ts'
import type { JoineryNode } from './types.ts'
import type { DocumentListener } from './watched-documents.ts'

/** A view must be filled from these. The node's own methods would also fetch the documents of other owners. */
export function storedDocuments(node: JoineryNode): StoredDocuments {
  return new StoredDocuments(internalsOf(node).parts)
}

export class StoredDocuments {
  readonly #node: NodeParts

  constructor(node: NodeParts) {
    this.#node = node
  }

  has(document: string): boolean {
    return this.#node.documents.incarnations.current(document) !== undefined
  }

  watch(document: string, listener: DocumentListener): () => void {
    return this.#node.documents.watch(document, listener)
  }

  async edit(document: string, write: WriteChange, awaitCopy: AwaitCopy | undefined): Promise<readonly ChangeHeader[]> {
    const { documents, ask } = this.#node
    const life = documents.toEdit(document)
    const headers = await ask((ticket) => ({ type: 'edit', life, ticket, write }))
    const last = headers.at(-1)
    if (last === undefined) return headers
    documents.changed(document, 'local')
    awaitCopy?.(life, last)
    return headers
  }

  async submit(document: string, changes: readonly Uint8Array[]): Promise<void> {
    const { documents, ask } = this.#node
    const life = documents.incarnations.toWrite(document)
    const isEdit = changes.length > 0
    const headers = await ask((ticket) => ({ type: 'submit', life, ticket, changes }), true, undefined, isEdit)
    if (headers.length > 0) documents.changed(document, 'local')
  }

  async read<T>(document: string, look: (doc: Doc) => T): Promise<T> {
    const life = this.#node.documents.existing(document)
    let value: T | undefined
    const write = (doc: SchemaDoc): undefined => {
      value = look(doc as Doc)
    }
    await this.#node.ask((ticket) => ({ type: 'edit', life, ticket, write }), false)
    return value as T
  }

  async delete(document: string): Promise<void> {
    const { documents, ask } = this.#node
    const life = documents.existing(document)
    await ask((ticket) => ({ type: 'end', life, ticket }))
    documents.changed(document, 'local')
  }
}

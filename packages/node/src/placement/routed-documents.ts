/** Reads and writes documents that a placement rule applies to, wherever they are stored. */
import type { ChangeHeader, Doc, SchemaDoc } from '@joinery/core'
import { type Access, PlacementError } from '@joinery/sync/placement'
import type { WriteChange } from '@joinery/sync/replication'
import { checkDocumentName } from '../current-incarnations.ts'
import { NodeError } from '../errors.ts'
import type { NodeParts } from '../node-parts.ts'
import type { OnAdmitted } from '../outcomes.ts'
import { currentRemarks } from '../remarks.ts'
import type { AwaitCopy } from '../second-copies.ts'

export class RoutedDocuments {
  readonly #node: NodeParts

  constructor(node: NodeParts) {
    this.#node = node
  }

  async edit(document: string, write: WriteChange, awaitCopy: AwaitCopy | undefined): Promise<readonly ChangeHeader[]> {
    // The engine can report the second copy together with the first, before an `await` would resume.
    const headers = await this.#access(document, { kind: 'edit', write, replicated: !!awaitCopy }, (admitted) => {
      const last = admitted.at(-1)
      if (last) awaitCopy?.({ document, incarnation: last.incarnation }, last)
    })
    if (headers.length > 0) this.#node.documents.changed(document, 'local')
    return headers
  }

  async submit(document: string, changes: readonly Uint8Array[]): Promise<void> {
    const headers = await this.#access(document, { kind: 'submit', changes })
    if (headers.length > 0) this.#node.documents.changed(document, 'local')
  }

  async read<T>(document: string, read: (doc: Doc) => T): Promise<T> {
    checkDocumentName(document)
    let value: T | undefined
    const look = (doc: SchemaDoc): void => {
      value = read(doc as Doc)
    }
    await this.#access(document, { kind: 'read', look })
    return value as T
  }

  async delete(document: string): Promise<void> {
    await this.#access(document, { kind: 'delete' })
    this.#node.documents.changed(document, 'local')
  }

  async #access(document: string, access: Access, onAdmitted?: OnAdmitted): Promise<readonly ChangeHeader[]> {
    const isWrite = access.kind !== 'read'
    const remarks = currentRemarks()
    const onBehind = (): void => {
      remarks.isBehind = true
    }
    try {
      return await this.#node.ask(
        (ticket) => ({ type: 'access', ticket, document, access, onBehind }),
        isWrite,
        onAdmitted,
      )
    } catch (cause) {
      if (!(cause instanceof PlacementError) || cause.code !== 'PLACEMENT_MISSING') throw cause
      throw new NodeError('NODE_DOCUMENT_MISSING', `there is no document ${JSON.stringify(document)}`, { cause })
    }
  }
}

/** Tracks the closed documents that have unsent or refused edits. */

import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import type { Documents } from '../document/documents.ts'
import { outboxOf } from '../outbox/outbox.ts'
import { unsent } from '../outbox/stored-edits.ts'
import { type Row, rowsOf } from './rows.ts'

export class ClosedDocuments {
  readonly #client: Client
  readonly #documents: Documents
  readonly #onChange: () => void
  readonly #signal: AbortSignal
  #listed: readonly string[] = []
  #error: string | undefined
  #isStale = true
  #isReading = false

  constructor(client: Client, documents: Documents, onChange: () => void, signal: AbortSignal) {
    this.#client = client
    this.#documents = documents
    this.#onChange = onChange
    this.#signal = signal
    const parts = partsOf(client)
    for (const event of [documents.ended, documents.removed, outboxOf(parts).settled]) {
      const unsubscribe = event.add(() => this.refresh())
      signal.addEventListener('abort', unsubscribe)
    }
    this.refresh()
  }

  get ids(): readonly string[] {
    return this.#listed.filter((id) => !this.#documents.isOpen(id))
  }

  get rows(): Row[] {
    const { ids } = this
    const name = 'Closed with edits'
    if (this.#error !== undefined) return [{ name, text: this.#error, isError: true }]
    const children = () => rowsOf(ids, (id) => ({ name: id, text: 'unsent or refused; open the document for details' }))
    return ids.length === 0 ? [] : [{ name, text: `${ids.length}`, isOpen: true, children }]
  }

  /** Lists the documents again. Calls are coalesced, because listing reads every stored log. */
  refresh(): void {
    this.#isStale = true
    if (!this.#isReading) void this.#read()
  }

  async #read(): Promise<void> {
    this.#isStale = false
    this.#isReading = true
    try {
      this.#listed = await unsent(partsOf(this.#client))
      this.#error = undefined
    } catch (error) {
      this.#error = String(error)
    }
    this.#isReading = false
    if (this.#signal.aborted) return
    this.#onChange()
    if (this.#isStale) this.refresh()
  }
}

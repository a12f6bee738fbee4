/** Collects the damaged records and oversized documents that an erasure skipped, for the erasure receipt. */
import { DamagedStoreError, type OnDamaged } from '@joinery/sync'
import { ownerOf } from '@joinery/sync/internal'
import { listIds } from '../../documents/document-name.ts'
import { unlessUnloadable } from '../../documents/load-guard.ts'

export class ErasureDamage {
  readonly #documents = new Set<string>()
  /** The ids of the documents that are too large to load. */
  readonly oversized: string[] = []
  #hasAnswers = false

  readonly note: OnDamaged = ({ record }) => {
    if (record.type === 'receipt') this.#hasAnswers = true
    else if (record.type !== 'value') this.#documents.add(ownerOf(record).id)
  }

  /** Runs a task on a document, and records the document if it is damaged or too large. */
  async attempt(id: string, task: () => Promise<void>): Promise<void> {
    try {
      await unlessUnloadable(task(), () => this.oversized.push(id))
    } catch (error) {
      if (!(error instanceof DamagedStoreError)) throw error
      this.#documents.add(id)
    }
  }

  /** The ids of the damaged documents. Safe to disclose here, because the caller owns all documents of the tenant. */
  get documents(): readonly string[] {
    return [...this.#documents]
  }

  get remains(): string[] {
    const lines = [
      this.#documents.size > 0 &&
        `damaged documents may keep their name and roles: repair ${listIds(this.documents)}, then repeat the erasure`,
      this.oversized.length > 0 &&
        `documents that are too large for this server may keep their name and roles: delete ${listIds(this.oversized)}, or repeat the erasure on a server that can load them`,
      this.#hasAnswers && 'damaged idempotency records may belong to this person, and remain until they expire',
    ]
    return lines.filter((line) => line !== false)
  }
}

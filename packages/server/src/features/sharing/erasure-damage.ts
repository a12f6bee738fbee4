/** Collects the damaged records that an erasure skipped, for the erasure receipt. */
import { DamagedStoreError, type OnDamaged } from '@joinery/sync'
import { ownerOf } from '@joinery/sync/internal'

const NAMED_MAX = 10

export class ErasureDamage {
  readonly #documents = new Set<string>()
  #hasAnswers = false

  readonly note: OnDamaged = ({ record }) => {
    if (record.type === 'receipt') this.#hasAnswers = true
    else if (record.type !== 'value') this.#documents.add(ownerOf(record).id)
  }

  /** Runs a task on a document, and records the document as damaged if the task throws `DamagedStoreError`. */
  async attempt(id: string, task: () => Promise<void>): Promise<void> {
    try {
      await task()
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
    const named = this.documents.slice(0, NAMED_MAX).map((id) => JSON.stringify(id))
    const more = this.#documents.size > NAMED_MAX ? ` and ${this.#documents.size - NAMED_MAX} more` : ''
    const lines = [
      named.length > 0 &&
        `damaged documents may keep their name and roles: repair ${named.join(', ')}${more}, then repeat the erasure`,
      this.#hasAnswers && 'damaged idempotency records may belong to this person, and remain until they expire',
    ]
    return lines.filter((line) => line !== false)
  }
}

/** Frees the space of deleted content on a full disk. By itself, LevelDB does so only as further data is written. */
import type { DocumentKey } from '@joinery/sync'
import type { Database } from './database.ts'
import { logKey, snapshotKey } from './keys.ts'

/** Older deletions are left to LevelDB, whose compactions have had that many writes to reach them. */
const DOCUMENTS_MAX = 10_000

export class Reclaimable {
  readonly #database: Database
  readonly #documents = new Map<string, DocumentKey>()

  constructor(database: Database) {
    this.#database = database
  }

  get isWorthwhile(): boolean {
    return this.#documents.size > 0
  }

  /** Notes that content of a document is being deleted. */
  add(key: DocumentKey): void {
    this.#documents.set(snapshotKey(key), key)
    if (this.#documents.size > DOCUMENTS_MAX) this.#documents.delete(this.#documents.keys().next().value as string)
  }

  /** Rewrites the tables that have the deleted content. */
  async reclaim(): Promise<void> {
    for (const [snapshot, key] of this.#documents) {
      this.#documents.delete(snapshot)
      await this.#database.compactRange(logKey(key, 0), logKey(key, Number.MAX_SAFE_INTEGER))
      await this.#database.compactRange(snapshot, snapshot)
    }
  }
}

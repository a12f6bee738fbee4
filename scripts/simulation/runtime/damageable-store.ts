/** A store in memory whose records can fail their checksums. */
import type { DocumentKey, LogEntry, Store } from '@joinery/sync'
import { newStoreId, platformRandom } from '../../../packages/storage/src/common/random.ts'
import { Medium } from '../../../packages/storage/src/memory/medium.ts'
import { memoryReads } from '../../../packages/storage/src/memory/reads.ts'
import { storeOn } from '../../../packages/storage/src/memory/store.ts'

export type Part = 'head' | 'snapshot' | 'change'

const WRONG = { checksum: -1 }

export class DamageableStore {
  readonly store: Store
  readonly #medium = new Medium()
  readonly #damagedEntries = new WeakSet<LogEntry>()

  constructor(storeId = newStoreId(platformRandom)) {
    const reads: typeof memoryReads = {
      ...memoryReads,
      log: async (...query) => this.#withDamage(await memoryReads.log(...query)),
      tenantLog: async (...query) => this.#withDamage(await memoryReads.tenantLog(...query)),
    }
    this.store = storeOn(this.#medium, { storeId, continuous: true }, reads)
  }

  keysOf(tenant: string): DocumentKey[] {
    const documents = [...(this.#medium.tenants.get(tenant)?.documents.values() ?? [])]
    return documents.flatMap(({ head }) => (head.deleted ? [] : head.key))
  }

  /** Returns false if the document has no such record. @param age counts changes from the latest. */
  damage(key: DocumentKey, part: Part, age: number): boolean {
    const document = this.#medium.document(key)
    if (part === 'change') {
      const entry = document?.log.at(-1 - (age % document.log.length))?.entry
      if (entry !== undefined) this.#damagedEntries.add(entry)
      return entry !== undefined
    }
    if (document?.[part] === undefined) return false
    Object.assign(document, { [part]: { ...document[part], ...WRONG } })
    return true
  }

  isDamaged(key: DocumentKey): boolean {
    const { head = {}, snapshot = {}, log = [] } = this.#medium.document(key) ?? {}
    return 'checksum' in head || 'checksum' in snapshot || log.some(({ entry }) => this.#damagedEntries.has(entry))
  }

  #withDamage(entries: readonly LogEntry[]): LogEntry[] {
    return entries.map((read) => {
      const stored = this.#medium.document(read.key)?.log.find(({ entry }) => entry.version === read.version)
      return stored !== undefined && this.#damagedEntries.has(stored.entry) ? { ...read, ...WRONG } : read
    })
  }
}

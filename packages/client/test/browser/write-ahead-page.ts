/** An application, for tests to call. */

import { browserStorage, deviceId } from '../../src/browser.ts'
import { partsOfDocument } from '../../src/document/parts.ts'
import { type Client, type ClientError, createClient, type OpenDoc } from '../../src/index.ts'
import { collection } from '../../src/lists/collection.ts'
import { nextSchema, schema } from './write-ahead-schema.ts'

export interface AppOptions {
  readonly url: string
  readonly database: string
  /** The credential. */
  readonly who?: string
  readonly user?: string
  readonly nodeId?: string
  readonly migrates?: boolean
  readonly lacksLocks?: boolean
  readonly answerMsMax?: number
  readonly markDelayMs?: number
}

const { transaction } = IDBDatabase.prototype

export class App {
  readonly deviceId = deviceId
  readonly client: Client
  readonly #options: AppOptions
  doc: OpenDoc<typeof schema.fields>

  constructor(options: AppOptions) {
    const { url, database: name, who = 'ann', user, nodeId = 'device', lacksLocks, answerMsMax = 10_000 } = options
    const platform = lacksLocks ? { locks: undefined as never } : {}
    const storage = browserStorage({ name, platform, limits: { answerMsMax } })
    const { markDelayMs = 20 } = options
    const limits = { connectRetryMsMin: 20, connectRetryMsMax: 200, markDelayMs, journalEntriesMax: 4 }
    this.client = createClient({ url, tenant: 'acme', nodeId, auth: who, user, storage, limits })
    this.#options = options
    this.doc = this.open()
  }

  open(): App['doc'] {
    const { client } = this
    this.doc = this.#options.migrates
      ? (client.open('notes/1', nextSchema) as unknown as App['doc'])
      : client.open('notes/1', schema)
    return this.doc
  }

  add(item: string): void {
    this.doc.change(({ items }) => items.push(item))
  }

  /** Makes IndexedDB fail, so that later edits are only in `localStorage`. */
  async stall(): Promise<void> {
    await this.doc.loaded
    await this.doc.durable()
    Object.assign(IDBDatabase.prototype, { transaction: null })
  }

  resume(): void {
    Object.assign(IDBDatabase.prototype, { transaction })
  }

  list() {
    return collection(this.client, 'notes/', { schema, fields: [] }).find({})
  }

  /** The code of the error that `run` throws or rejects with. */
  async failure(run: () => unknown): Promise<string | undefined> {
    try {
      await run()
      return undefined
    } catch (error) {
      return (error as ClientError).code
    }
  }

  state() {
    const { doc, client } = this
    return {
      ...doc.toJSON(),
      ...doc.status,
      role: doc.access.role,
      lastError: client.status.lastError?.code,
      isKept: client.status.storage.durable,
      warning: client.status.storage.warning,
      actors: partsOfDocument(doc).replica.state?.doc.version().size,
      writtenAhead: Object.keys(localStorage).filter((key) => key.includes(`edits:${this.#options.database}`)).length,
    }
  }
}

Object.assign(globalThis, { App })

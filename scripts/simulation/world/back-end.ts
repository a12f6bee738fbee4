/** A program that edits through the queueing HTTP client. */
import { createHttpClient, type HttpClient, memoryQueue, type Operation } from '@joinery/http-client'
import type { Edit, Ledger } from '../oracle/ledger.ts'
import type { Line } from '../runtime/line.ts'
import { Process, scheduler } from '../runtime/scheduler.ts'
import { DOCUMENT, ORIGIN, TENANT } from './schema.ts'
import { BACK_END_KEY } from './server.ts'

export class BackEnd {
  readonly line: Line
  client!: HttpClient
  /** A hold lasts 30 days. */
  daysPassed = 0
  readonly #ledger: Ledger
  readonly #records = new Map<string, string>()
  readonly #edits = new Map<number, Edit>()
  #process = new Process()

  constructor(line: Line, ledger: Ledger) {
    this.line = line
    this.#ledger = ledger
  }

  async restart(): Promise<void> {
    this.#process.kill()
    this.#process = new Process()
    const queue = memoryQueue({ records: this.#records, open: false })
    const options = { url: ORIGIN, tenant: TENANT, nodeId: 'back-end', apiKey: BACK_END_KEY, fetch: this.line.fetch }
    this.client = await this.run(() => createHttpClient({ ...options, queue }))
  }

  run<T>(use: (client: HttpClient) => T): Promise<Awaited<T>> {
    return scheduler.call(this.#process, () => use(this.client))
  }

  startReading(): Promise<void> {
    return this.run((client) => {
      client.get(DOCUMENT).catch((error: Error & { code?: string }) => {
        if (error.code !== 'CLIENT_OFFLINE' && !/^(NOT_FOUND|STORE_DAMAGED)/.test(error.message)) throw error
      })
    })
  }

  async push(operations: readonly Operation[]): Promise<Edit> {
    const { handle } = await this.run((client) => client.pushOps(DOCUMENT, 'doc', operations))
    const edit = this.#ledger.begin('back-end', 'none')
    // The queue is durable, but keeps nothing that it has sent: only a restore of the server may lose the edit.
    edit.isSaved = true
    this.#edits.set(handle, edit)
    return edit
  }

  /** Returns the codes of the refused requests, and excuses their edits. */
  refusals(): string[] {
    const refused = this.client.refused.list()
    for (const { handle } of refused) this.#edits.get(handle)!.isExcused = true
    return refused.map(({ problem }) => problem.code)
  }
}

/** Queues the audit entries of revocations while the audit log is unwritable, and writes them later. */
import { shownFailure } from '@joinery/http'
import type { Logger } from 'pino'
import type { AuditEntry, AuditLog } from './audit.ts'

export interface AuditBacklogOptions {
  readonly logger: Pick<Logger, 'error'>
  readonly nowMs: () => number
  readonly linesMax?: number
}

const LINES_MAX = 10_000
const RETRY_MS = 1_000

export class AuditBacklog implements AuditLog {
  readonly #log: AuditLog
  readonly #options: AuditBacklogOptions
  readonly #waiting: AuditEntry[] = []
  /** The number of entries dropped because the queue was full. */
  #lost = 0
  #failure: Error | undefined
  #flushing: Promise<void> | undefined
  #retry: NodeJS.Timeout | undefined

  constructor(log: AuditLog, options: AuditBacklogOptions) {
    this.#log = log
    this.#options = options
  }

  get failure(): Error | undefined {
    return this.#log.failure ?? this.#failure
  }

  /** Writes any queued entries first, so that the log preserves the order of the actions. */
  async record(entry: AuditEntry): Promise<string | undefined> {
    if (this.#failure !== undefined) await this.#flush()
    return this.#log.record(entry)
  }

  defer(entry: AuditEntry, cause: unknown): void {
    const { logger, nowMs, linesMax = LINES_MAX } = this.#options
    const line = { ...entry, occurredAt: new Date(nowMs()).toISOString() }
    const fits = this.#waiting.length < linesMax
    if (fits) this.#waiting.push(line)
    else this.#lost += 1
    const fate = fits ? 'will be added later' : 'was dropped because the queue is full'
    logger.error({ audit: line, failure: shownFailure(cause) }, `the audit log cannot be written: this line ${fate}`)
    this.#failure = new Error('entries are still waiting to be written to the audit log', { cause })
    this.#retry ??= setInterval(() => this.#tryAgain(), RETRY_MS).unref()
  }

  close(): void {
    clearInterval(this.#retry)
    const count = this.#waiting.length + this.#lost
    if (count > 0) this.#options.logger.error({ count }, 'entries missing from the audit log appear only in this log')
  }

  #tryAgain(): void {
    this.#flush().catch(() => {
      // Ignore the error: `failure` reports it, and the timer retries.
    })
  }

  #flush(): Promise<void> {
    this.#flushing ??= this.#writeWaiting().finally(() => {
      this.#flushing = undefined
    })
    return this.#flushing
  }

  async #writeWaiting(): Promise<void> {
    while (this.#waiting.length + this.#lost > 0) {
      const [next, count] = [this.#waiting[0], this.#lost]
      await this.#log.record(next ?? { event: 'lines lost', tenant: '', count })
      if (next === undefined) this.#lost -= count
      else this.#waiting.shift()
    }
    clearInterval(this.#retry)
    this.#retry = undefined
    this.#failure = undefined
  }
}

/** A batch that arrives in parts. A minimum upload rate is enforced, because the batch ties up shared memory. */
import { Assembly } from '../wire/assembly.ts'
import type { Upload } from '../wire/frames.ts'
import type { SessionLimits } from '../wire/limits.ts'
import type { Scheduler } from '../wire/link.ts'
import { SessionRefusal } from '../wire/refusal.ts'

export interface IncomingBatchOptions {
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  /** Called when the batch arrives too slowly. */
  readonly onLate: (error: SessionRefusal) => void
}

export class IncomingBatch {
  readonly #assembly: Assembly
  readonly #options: IncomingBatchOptions
  readonly #startedMs: number
  #cancel: () => void = () => {}

  constructor({ handle, batch, total }: Upload, options: IncomingBatchOptions) {
    this.#assembly = new Assembly(`${handle}/${batch}`, total, options.limits.batchBytesMax)
    this.#options = options
    this.#startedMs = options.scheduler.nowMs()
    this.#watch()
  }

  get isWhole(): boolean {
    return this.#assembly.isWhole
  }

  get bytes(): Uint8Array {
    return this.#assembly.bytes
  }

  /** Appends the batch's next part. Throws `SessionRefusal` (`malformed`) if it is out of order. */
  add(part: Upload): void {
    this.#assembly.add(part)
  }

  /** Cancels the timeout once the batch is complete or abandoned. */
  stop(): void {
    this.#cancel()
  }

  /** Enforces the deadline, which is extended in proportion to the bytes received. */
  #watch(): void {
    const { limits, scheduler, onLate } = this.#options
    const { uploadStartMsMax, uploadBytesPerSecondMin } = limits
    const dueMs = this.#startedMs + uploadStartMsMax + (this.#assembly.offset * 1000) / uploadBytesPerSecondMin
    const left = Math.ceil(dueMs - scheduler.nowMs())
    if (left > 0) this.#cancel = scheduler.after(left, () => this.#watch())
    else onLate(new SessionRefusal('timeout', 'a multipart batch timed out'))
  }
}

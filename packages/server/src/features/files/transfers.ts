/**
 * Limits concurrent uploads and downloads. Each transfer holds a slot, and queues for one if none is free. A stalled
 * transfer loses its slot, so that one unresponsive client cannot lock out a tenant.
 */
import { Budget, type Scheduler } from '@joinery/sync'
import { ServerError } from '../../errors.ts'
import type { FileLimits } from './limits.ts'

export interface Slot {
  /** Marks the transfer as waiting for its client. `onEvicted` is called if another transfer displaces it. */
  waiting(onEvicted: () => void): void
  /** Marks the transfer as active again. */
  working(): void
  release(): void
}

interface Waiting {
  readonly tenant: string
  readonly sinceMs: number
  readonly onEvicted: () => void
}

interface Queued {
  readonly tenant: string
  readonly admit: (slot: Slot) => void
}

export interface TransferParts {
  readonly fileLimits: FileLimits
  readonly nowMs: () => number
  readonly scheduler: Pick<Scheduler, 'after'>
}

/** For each slot, this many transfers may queue. */
const QUEUED_PER_SLOT = 32
/** A transfer can be evicted after it has waited this long for its client. */
const STALLED_MS = 10_000

export class Transfers {
  readonly #parts: TransferParts
  readonly #budget: Budget
  readonly #queueBudget: Budget
  /** The transfers without a slot, in order of arrival. */
  readonly #queue = new Set<Queued>()
  /** The transfers that are waiting for their clients, longest wait first. */
  readonly #waiting = new Map<Slot, Waiting>()

  constructor(parts: TransferParts) {
    const { fileTransfersMax, fileTransfersTenantMax } = parts.fileLimits
    this.#parts = parts
    this.#budget = new Budget(fileTransfersMax, fileTransfersTenantMax)
    this.#queueBudget = new Budget(QUEUED_PER_SLOT * fileTransfersMax, QUEUED_PER_SLOT * fileTransfersTenantMax)
  }

  /** Queues for a slot. Rejects with `OVERLOADED` at the server's limit, or `RATE_LIMITED` at the tenant's. */
  async take(tenant: string): Promise<Slot> {
    const slot = this.#freeSlot(tenant) ?? this.#takeFromStalled(tenant) ?? (await this.#slotInTurn(tenant))
    return slot ?? this.#refuse()
  }

  /** Like `take`, but throws instead of queueing. */
  takeNow(tenant: string): Slot {
    return this.#freeSlot(tenant) ?? this.#takeFromStalled(tenant) ?? this.#refuse()
  }

  #refuse(): never {
    const code = this.#budget.isFull(1) ? 'OVERLOADED' : 'RATE_LIMITED'
    throw new ServerError(code, 'too many file uploads and downloads are in progress')
  }

  #freeSlot(tenant: string): Slot | undefined {
    const giveBack = this.#budget.take(tenant, 1)
    if (giveBack === undefined) return undefined
    const slot: Slot = {
      waiting: (onEvicted) => {
        slot.working()
        this.#waiting.set(slot, { tenant, sinceMs: this.#parts.nowMs(), onEvicted })
      },
      working: () => this.#waiting.delete(slot),
      release: () => {
        slot.working()
        giveBack()
        this.#admitNext()
      },
    }
    return slot
  }

  /** Resolves to undefined if the queue is full, or no slot becomes free in time. */
  async #slotInTurn(tenant: string): Promise<Slot | undefined> {
    const leave = this.#queueBudget.take(tenant, 1)
    if (leave === undefined) return undefined
    return await new Promise<Slot | undefined>((resolve) => {
      const end = (slot?: Slot): void => {
        this.#queue.delete(queued)
        cancel()
        leave()
        resolve(slot)
      }
      const queued = { tenant, admit: end }
      const cancel = this.#parts.scheduler.after(this.#parts.fileLimits.fileQueueMsMax, () => {
        this.#evictStalled(tenant)
        end()
      })
      this.#queue.add(queued)
    })
  }

  #admitNext(): void {
    for (const { tenant, admit } of this.#queue) {
      if (this.#budget.isFull(1)) return
      const slot = this.#freeSlot(tenant)
      if (slot !== undefined) admit(slot)
    }
  }

  /** The evicted transfer's slot goes to the queue first. */
  #takeFromStalled(tenant: string): Slot | undefined {
    this.#evictStalled(tenant)
    return this.#freeSlot(tenant)
  }

  #evictStalled(tenant: string): void {
    const hasShareLeft = this.#budget.heldBy(tenant) < this.#parts.fileLimits.fileTransfersTenantMax
    const [slot, waiting] = [...this.#waiting].find(([, each]) => hasShareLeft || each.tenant === tenant) ?? []
    if (waiting === undefined || this.#parts.nowMs() - waiting.sinceMs < STALLED_MS) return
    slot?.release()
    waiting.onEvicted()
  }
}

/** Yields the chunks of a request body. Throws `OVERLOADED` if the upload is evicted while the client is idle. */
export async function* whileMoving(content: AsyncIterable<Uint8Array>, slot: Slot): AsyncIterable<Uint8Array> {
  const chunks = content[Symbol.asyncIterator]()
  let isEvicted = false
  try {
    for (;;) {
      const next = await new Promise<IteratorResult<Uint8Array>>((resolve, reject) => {
        slot.waiting(() => {
          isEvicted = true
          reject(new ServerError('OVERLOADED', 'the upload stalled and was blocking others: resume it later'))
        })
        chunks.next().then(resolve, reject)
      }).finally(slot.working)
      if (next.done) return
      yield next.value
    }
  } finally {
    // Skip `return` after an eviction, because it would block on the read that is still pending.
    if (!isEvicted) await chunks.return?.()
  }
}

/**
 * Limits concurrent uploads and downloads. Each transfer holds a slot. When none is free, a stalled transfer loses its
 * slot, so that one unresponsive client cannot lock out a tenant.
 */
import { Budget } from '@joinery/sync'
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

/** A transfer can be evicted after it has waited this long for its client. */
const STALLED_MS = 10_000

export class Transfers {
  readonly #budget: Budget
  readonly #tenantMax: number
  readonly #nowMs: () => number
  /** The transfers that are waiting for their clients, longest wait first. */
  readonly #waiting = new Map<Slot, Waiting>()

  constructor({ fileTransfersMax, fileTransfersTenantMax }: FileLimits, nowMs: () => number) {
    this.#budget = new Budget(fileTransfersMax, fileTransfersTenantMax)
    this.#tenantMax = fileTransfersTenantMax
    this.#nowMs = nowMs
  }

  /** Reserves capacity for a transfer. Throws `OVERLOADED` at the server's limit, or `RATE_LIMITED` at the tenant's. */
  take(tenant: string): Slot {
    const giveBack = this.#budget.take(tenant, 1) ?? this.#takeFromStalled(tenant)
    if (giveBack === undefined) {
      const code = this.#budget.isFull(1) ? 'OVERLOADED' : 'RATE_LIMITED'
      throw new ServerError(code, 'too many file uploads and downloads are in progress')
    }
    const slot: Slot = {
      waiting: (onEvicted) => {
        slot.working()
        this.#waiting.set(slot, { tenant, sinceMs: this.#nowMs(), onEvicted })
      },
      working: () => this.#waiting.delete(slot),
      release: () => {
        slot.working()
        giveBack()
      },
    }
    return slot
  }

  #takeFromStalled(tenant: string): (() => void) | undefined {
    const hasShareLeft = this.#budget.heldBy(tenant) < this.#tenantMax
    const [slot, waiting] = [...this.#waiting].find(([, each]) => hasShareLeft || each.tenant === tenant) ?? []
    if (waiting === undefined || this.#nowMs() - waiting.sinceMs < STALLED_MS) return undefined
    slot?.release()
    waiting.onEvicted()
    return this.#budget.take(tenant, 1)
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

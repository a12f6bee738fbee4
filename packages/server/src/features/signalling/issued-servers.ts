/** Calls `issueIceServers` once per user and device, not per document, and again before the result expires. */
import type { Scheduler } from '@joinery/sync'
import type { IceServer } from '@joinery/sync/internal'
import { checkedIceServers, type WebRtcOptions } from './ice.ts'
import { signallingLimits } from './limits.ts'

export interface Issued {
  readonly servers: readonly IceServer[]
  readonly renewAtMs: number
}

interface IssuerParts {
  readonly issue: NonNullable<WebRtcOptions['issueIceServers']>
  readonly scheduler: Pick<Scheduler, 'after' | 'nowMs'>
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
}

const { turnPasswordMs, issueMsMax, issueRetryMs } = signallingLimits

export class IssuedServers {
  readonly #parts: IssuerParts
  readonly #devices = new Map<string, Promise<Issued>>()

  constructor(parts: IssuerParts) {
    this.#parts = parts
  }

  /** Never rejects. After a failure, the result has no servers and is renewed soon. */
  of(device: string): Promise<Issued> {
    const issued = this.#devices.get(device) ?? this.#issue(device)
    this.#devices.set(device, issued)
    return issued
  }

  async #issue(device: string): Promise<Issued> {
    const { scheduler, onWarning } = this.#parts
    const servers = await this.#call().catch((error: unknown) => {
      onWarning?.('`issueIceServers` failed, so a page may be unable to connect to others', error)
      return undefined
    })
    const keptMs = servers === undefined ? issueRetryMs : turnPasswordMs / 2
    scheduler.after(keptMs, () => this.#devices.delete(device))
    // Renewals come after the deletion above, whatever the precision of timers.
    return { servers: servers ?? [], renewAtMs: scheduler.nowMs() + keptMs + 1_000 }
  }

  async #call(): Promise<IceServer[]> {
    const { issue, scheduler } = this.#parts
    let cancel = (): void => {}
    const late = new Promise<never>((_, reject) => {
      cancel = scheduler.after(issueMsMax, () => reject(new Error(`there was no result within ${issueMsMax} ms`)))
    })
    try {
      return checkedIceServers(await Promise.race([issue({ ttlSeconds: turnPasswordMs / 1000 }), late]))
    } finally {
      cancel()
    }
  }
}

/** The port that sends a message to a receiver. Only a 2xx status counts as success; redirects are not followed. */
import { truncate } from '@joinery/core/internal'
import { parseRetryAfter } from '@joinery/sync/internal'

export interface Outgoing {
  readonly url: string
  readonly body: string
  readonly headers: Readonly<Record<string, string>>
}

/** The result of a delivery attempt. */
export interface Delivery {
  /** The HTTP status, or undefined if there was no response. */
  readonly status?: number | undefined
  /** Why the delivery failed. Absent on success. */
  readonly reason?: string | undefined
  /** The start of the response body, if the delivery was refused. */
  readonly text?: string | undefined
  /** The response's `Retry-After`, if the delivery was refused. */
  readonly retryAfterMs?: number | undefined
}

export interface Courier {
  /** Sends a message. Never rejects. `signal` aborts the request. */
  deliver(message: Outgoing, signal?: AbortSignal): Promise<Delivery>
  close(): void
}

export interface CourierOptions {
  /** Allows receivers on this machine and in private networks. */
  readonly mayBePrivate: boolean
  readonly nowMs: () => number
  readonly deliveryMsMax: number
  readonly webhookAnswerUnitsMax: number
}

export type OpenCourier = (options: CourierOptions) => Courier

/** Successful responses are read up to this length so the connection can be reused. Longer ones close it. */
const ACCEPTED_UNITS_MAX = 65_536

/** Firewalls commonly refuse requests without a `User-Agent`. */
export const HEADERS = { 'Content-Type': 'application/json', 'User-Agent': 'Joinery-Webhooks/1.0' } as const

interface Answer {
  readonly status: number
  readonly retryAfter: string | null
  readonly body: AsyncIterable<string> | Iterable<string>
}

/** Interprets a receiver's response. Never rejects. */
export async function deliveryOf({ status, retryAfter, body }: Answer, options: CourierOptions): Promise<Delivery> {
  const isAccepted = status >= 200 && status < 300
  const reason = `the receiver answered with status ${status}`
  const retryAfterMs = parseRetryAfter(retryAfter, options.nowMs())
  // Read the body even if it is not needed, or connections with endless responses would pile up.
  const text = await beginningOf(body, isAccepted ? ACCEPTED_UNITS_MAX : options.webhookAnswerUnitsMax)
  return isAccepted ? { status } : { status, reason, retryAfterMs, ...(text && { text }) }
}

export const timeoutReason = ({ deliveryMsMax }: CourierOptions): string =>
  `the receiver did not respond within ${deliveryMsMax / 1000} s`

/** Reads up to `unitsMax` characters of a response body. Never rejects. */
async function beginningOf(body: Answer['body'], unitsMax: number): Promise<string> {
  let text = ''
  try {
    for await (const part of body) {
      text += part
      if (text.length > unitsMax) break
    }
  } catch {
    // The status decides the outcome. The body is only for diagnostics, so a partial body is enough.
  }
  // Strip control characters, because the text is displayed in terminals.
  return truncate(text.replace(/[\p{C}\s]+/gu, ' ').trim(), unitsMax)
}

/** Sends one message to a receiver. Only a 2xx status counts as success; redirects are not followed. */

import http from 'node:http'
import https from 'node:https'
import { truncate } from '@joinery/core/internal'
import { parseRetryAfter } from '@joinery/sync/internal'
import { addressIn, isPublicAddress, PrivateAddress, publicLookup } from './public-address.ts'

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

/** Options for dedicated HTTP agents. A shared agent could reuse an application socket to a private network. */
const AGENT = { keepAlive: true, maxFreeSockets: 16 } as const

/** Successful responses are read up to this length so the connection can be reused. Longer ones close it. */
const ACCEPTED_UNITS_MAX = 65_536

/** Firewalls commonly refuse requests without a `User-Agent`. */
const HEADERS = { 'Content-Type': 'application/json', 'User-Agent': 'Joinery-Webhooks/1.0' } as const

export function openCourier({ mayBePrivate, nowMs, deliveryMsMax, webhookAnswerUnitsMax }: CourierOptions): Courier {
  const agents = { 'http:': new http.Agent(AGENT), 'https:': new https.Agent(AGENT) }
  const send = (message: Outgoing, signal?: AbortSignal): Promise<Delivery> =>
    new Promise((resolve, reject) => {
      const { url: text, body, headers } = message
      const url = new URL(text)
      const address = addressIn(url)
      if (!mayBePrivate && address !== undefined && !isPublicAddress(address)) throw new PrivateAddress()
      const isSecure = url.protocol === 'https:'
      const request = (isSecure ? https : http).request(url, {
        method: 'POST',
        agent: agents[isSecure ? 'https:' : 'http:'],
        headers: { ...headers, ...HEADERS, 'Content-Length': Buffer.byteLength(body) },
        ...(!mayBePrivate && { lookup: publicLookup }),
        ...(signal && { signal }),
      })
      const late = setTimeout(
        () => request.destroy(new Error(`the receiver did not respond within ${deliveryMsMax / 1000} s`)),
        deliveryMsMax,
      )
      request.on('error', (error: NodeJS.ErrnoException) => {
        // Retry if the receiver had closed an idle keep-alive connection. That is not a refusal of this event.
        const wasIdle = request.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE')
        if (wasIdle) resolve(send(message, signal))
        else reject(error)
      })
      request.on('close', () => clearTimeout(late))
      request.on('response', (answer) => {
        const { statusCode: status = 0 } = answer
        const isAccepted = status >= 200 && status < 300
        const reason = `the receiver answered with status ${status}`
        const retryAfterMs = parseRetryAfter(answer.headers['retry-after'] ?? null, nowMs())
        // Read the body even if it is not needed, or connections with endless responses would pile up.
        void beginningOf(answer, isAccepted ? ACCEPTED_UNITS_MAX : webhookAnswerUnitsMax).then((text) =>
          resolve(isAccepted ? { status } : { status, reason, retryAfterMs, ...(text && { text }) }),
        )
      })
      request.end(body)
    })
  return {
    async deliver(message, signal) {
      try {
        return await send(message, signal)
      } catch (error) {
        return { reason: reasonOf(error) }
      }
    },
    close() {
      for (const agent of Object.values(agents)) agent.destroy()
    },
  }
}

/** Reads up to `unitsMax` characters of a response body. Never rejects. */
async function beginningOf(answer: http.IncomingMessage, unitsMax: number): Promise<string> {
  let text = ''
  answer.setEncoding('utf8')
  try {
    for await (const part of answer) {
      text += part
      if (text.length > unitsMax) break
    }
  } catch {
    // The status decides the outcome. The body is only for diagnostics, so a partial body is enough.
  }
  // Strip control characters, because the text is displayed in terminals.
  return truncate(text.replace(/[\p{C}\s]+/gu, ' ').trim(), unitsMax)
}

function reasonOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException
  // Report only the code of a system error, because its message could reveal an internal address.
  return code === undefined ? message : `the receiver cannot be reached: ${code}`
}

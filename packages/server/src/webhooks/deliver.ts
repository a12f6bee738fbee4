/** Sends one message to a receiver. Only an answer with a status from 200 to 299 counts; redirects are not followed. */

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

/** What became of a message. */
export interface Delivery {
  /** Of the answer; absent where there was none. */
  readonly status?: number | undefined
  /** Why it was not delivered; absent if it was. */
  readonly reason?: string | undefined
  /** How the answer of a receiver begins that did not accept it. */
  readonly text?: string | undefined
  /** The `Retry-After` of a receiver that did not accept it. */
  readonly retryAfterMs?: number | undefined
}

export interface Courier {
  /** Never rejects. @param signal cuts the request off. */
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

/** Connections stay open for the next event. They are not those of the application, which may lead into private networks. */
const AGENT = { keepAlive: true, maxFreeSockets: 16 } as const

/** The connection of a longer answer is closed. That of a shorter one is used again. */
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
        () => request.destroy(new Error(`no answer within ${deliveryMsMax / 1000} s`)),
        deliveryMsMax,
      )
      request.on('error', (error: NodeJS.ErrnoException) => {
        // The receiver had closed the connection while it was idle, which says nothing about this event.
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
        // Also what nobody needs is read first: otherwise, the connections of endless answers would pile up.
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

/** Reads until there is enough, or the answer ends or breaks off. Never rejects. */
async function beginningOf(answer: http.IncomingMessage, unitsMax: number): Promise<string> {
  let text = ''
  answer.setEncoding('utf8')
  try {
    for await (const part of answer) {
      text += part
      if (text.length > unitsMax) break
    }
  } catch {
    // The status decides the outcome. The text only explains it, so the part that has arrived is enough.
  }
  // It is shown in terminals, which obey control characters.
  return truncate(text.replace(/[\p{C}\s]+/gu, ' ').trim(), unitsMax)
}

function reasonOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException
  // Messages of the system contain the address, which may be nobody's business.
  return code === undefined ? message : `the receiver cannot be reached: ${code}`
}

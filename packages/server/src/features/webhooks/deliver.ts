/** The courier on Node.js, which checks the address of each connection. */

import http from 'node:http'
import https from 'node:https'
import {
  type Courier,
  type CourierOptions,
  type Delivery,
  deliveryOf,
  HEADERS,
  type Outgoing,
  timeoutReason,
} from './courier.ts'
import { addressIn, isPublicAddress, PrivateAddress, publicLookup } from './public-address.ts'

/** Options for dedicated HTTP agents. A shared agent could reuse an application socket to a private network. */
const AGENT = { keepAlive: true, maxFreeSockets: 16 } as const

export function openCourier(options: CourierOptions): Courier {
  const { mayBePrivate, deliveryMsMax } = options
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
      const late = setTimeout(() => request.destroy(new Error(timeoutReason(options))), deliveryMsMax)
      request.on('error', (error: NodeJS.ErrnoException) => {
        // Retry if the receiver had closed an idle keep-alive connection. That is not a refusal of this event.
        const wasIdle = request.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE')
        if (wasIdle) resolve(send(message, signal))
        else reject(error)
      })
      request.on('close', () => clearTimeout(late))
      request.on('response', (answer) => {
        const { statusCode: status = 0 } = answer
        const retryAfter = answer.headers['retry-after'] ?? null
        void deliveryOf({ status, retryAfter, body: answer.setEncoding('utf8') }, options).then(resolve)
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

function reasonOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException
  // Report only the code of a system error, because its message could reveal an internal address.
  return code === undefined ? message : `the receiver cannot be reached: ${code}`
}

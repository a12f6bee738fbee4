/** For networks that let no WebSocket through: the same sessions over plain HTTP requests, slower by a request. */
import { type Fetch, systemFetch, systemHost } from '@joinery/http-client/common'
import { type FetchFrames, httpLinks, webSocketOrHttp } from '@joinery/transport/http-link'
import type { OpenWebSocket } from '@joinery/transport/websocket'
import type { OpenConnection } from './client-types.ts'

/**
 * For `createClient({ openSocket })`: WebSockets as usual, and connections over HTTP when two in a row brought nothing.
 *
 * @param webSocket the platform's by default.
 */
export function openSocketOrHttp(webSocket?: OpenWebSocket): OpenWebSocket {
  const scheduler = { after: systemHost.setTimer }
  return overHttp((http) => webSocketOrHttp({ scheduler, http, ...(webSocket && { webSocket }) }))
}

/** For `createClient({ openSocket })` where it is known that no WebSocket gets through. */
export const openHttp: OpenWebSocket = overHttp((http) => http)

function overHttp(opener: (http: OpenWebSocket) => OpenWebSocket): OpenConnection {
  const withFetch: OpenConnection['withFetch'] = (fetch) => opener(httpLinks(forFrames(fetch)))
  return Object.assign(opener(httpLinks()), { withFetch })
}

/** A client's `fetch` need only handle text. If its responses have no bytes, the platform's takes over. */
function forFrames(given: Fetch): FetchFrames {
  let send = given as unknown as FetchFrames
  return async (url, init) => {
    const answer = await send(url, init)
    if (typeof answer.arrayBuffer === 'function') return answer
    send = systemFetch as unknown as FetchFrames
    return await send(url, init)
  }
}

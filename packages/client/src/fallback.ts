/** Sync over plain HTTP for networks that block WebSockets, at the cost of one request of extra latency. */
import { type Fetch, systemFetch, systemHost } from '@joinery/http-client/common'
import { type FetchFrames, httpLinks, webSocketOrHttp } from '@joinery/transport/http-link'
import type { OpenWebSocket } from '@joinery/transport/websocket'
import type { OpenConnection } from './connection/client-options.ts'

/**
 * Returns an `openSocket` option for `createClient` that falls back to HTTP after two WebSocket attempts in a row
 * receive nothing.
 * @param webSocket defaults to the platform's WebSocket.
 */
export function openSocketOrHttp(webSocket?: OpenWebSocket): OpenWebSocket {
  const scheduler = { after: systemHost.setTimer }
  return overHttp((http) => webSocketOrHttp({ scheduler, http, ...(webSocket && { webSocket }) }))
}

/** An `openSocket` option for `createClient` that always uses HTTP, for networks known to block WebSockets. */
export const openHttp: OpenWebSocket = overHttp((http) => http)

function overHttp(opener: (http: OpenWebSocket) => OpenWebSocket): OpenConnection {
  const withFetch: OpenConnection['withFetch'] = (fetch) => opener(httpLinks(forFrames(fetch)))
  return Object.assign(opener(httpLinks()), { withFetch })
}

/** Wraps a custom `fetch`, falling back to the global one if its responses are text-only (no `arrayBuffer`). */
function forFrames(given: Fetch): FetchFrames {
  let send = given as unknown as FetchFrames
  return async (url, init) => {
    const answer = await send(url, init)
    if (typeof answer.arrayBuffer === 'function') return answer
    send = systemFetch as unknown as FetchFrames
    return await send(url, init)
  }
}

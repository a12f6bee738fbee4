import { getRequestListener } from '@hono/node-server'
import { adapterOptions, type FetchCallback, type RequestListenerOptions } from './adapter-options.ts'

/** Adapts a fetch handler to a request listener for Node's HTTP server. */
export function requestListener(
  fetch: FetchCallback,
  options: RequestListenerOptions,
): ReturnType<typeof getRequestListener> {
  return getRequestListener(fetch, adapterOptions(options))
}

import { createClient } from 'joinery/client'

// The server also loads this module, but never calls `openClient`.
const isBrowser = typeof window !== 'undefined'

// A debugging panel in the corner of the page. Production builds omit it.
const inspector =
  process.env.NODE_ENV === 'development' && isBrowser ? await import('joinery/client/inspector') : undefined

/** Stores documents in the browser for offline use, and syncs them with the server that hosts this page. */
export function openClient() {
  const client = createClient({ tenant: 'my-app' })
  inspector?.inspect(client)
  return client
}

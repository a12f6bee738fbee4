import { browserStorage, createClient, deviceId } from 'joinery/client/lazy'

// A debugging panel in the corner of the page. Production builds omit it.
const inspector = process.env.NODE_ENV === 'development' ? await import('joinery/client/inspector') : undefined

/** Stores documents in the browser for offline use, and syncs them with the server that hosts this page. */
export const client = createClient({
  url: location.origin,
  tenant: 'my-app',
  nodeId: await deviceId(),
  storage: browserStorage({ name: 'my-app' }),
})

inspector?.inspect(client)

import { browserStorage, createClient, deviceId } from 'joinery/client/lazy'

/** Stores documents in the browser for offline use, and syncs them with the server that hosts this page. */
export const client = createClient({
  url: location.origin,
  tenant: 'my-app',
  nodeId: await deviceId(),
  storage: browserStorage({ name: 'my-app' }),
})

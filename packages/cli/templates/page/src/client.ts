import { browserStorage, createClient, deviceId } from 'joinery/client/lazy'

/** Keeps documents in this browser, even offline, and synchronizes them with the server of this page. */
export const client = createClient({
  url: location.origin,
  tenant: 'my-app',
  nodeId: await deviceId(),
  storage: browserStorage({ name: 'my-app' }),
})

import { browserStorage, createClient, deviceId, outbox, presence, recovery, renewal, undo } from 'joinery/client/lite'
import { fetchToken } from './sign-in.ts'
import { tenant } from './tenant.ts'

// A debugging panel in the corner of the page. Production builds omit it.
const inspector = process.env.NODE_ENV === 'development' ? await import('joinery/client/inspector') : undefined

/** Stores documents in the browser for offline use, and syncs them with the Worker that hosts this page. */
export const client = createClient({
  url: `${location.origin}/sync/${tenant}`,
  tenant,
  auth: fetchToken,
  nodeId: await deviceId(),
  storage: browserStorage({ name: 'my-app' }),
  // The page carries only these. Add others as you need them, such as `seeds`, `migrations`, `history` or `removal`.
  features: [outbox, presence, recovery, renewal, undo],
})

inspector?.inspect(client)

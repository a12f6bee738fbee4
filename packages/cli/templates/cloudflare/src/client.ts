import { createClient } from 'joinery/client'
import { fetchToken } from './sign-in.ts'
import { tenant } from './tenant.ts'

// A debugging panel in the corner of the page. Production builds omit it.
const inspector = process.env.NODE_ENV === 'development' ? await import('joinery/client/inspector') : undefined

/** Stores documents in the browser for offline use, and syncs them with the Worker that hosts this page. */
export const client = createClient({ url: `${location.origin}/sync/${tenant}`, tenant, auth: fetchToken })

inspector?.inspect(client)

/** A debugging panel for pages in development. */
import { partsOf } from './client/parts.ts'
import type { Client } from './client/types.ts'
import { Panel } from './inspector/panel.ts'

/** The panel that `inspect` added to the page. */
export interface Inspector {
  /** Removes the panel, and reconnects this tab if it was switched offline. Further calls do nothing. */
  remove(): void
}

/**
 * Adds a panel to the page that shows the client's connection, its open documents, and their unsent and refused edits,
 * with a switch to go offline. The panel replaces any previous one, and is removed when the client closes. Does nothing
 * without a DOM, as in server rendering. Throws `CLIENT_ARGUMENT` if `client` is not from `createClient`.
 */
export function inspect(client: Client): Inspector {
  const panel = typeof document === 'undefined' ? undefined : new Panel(client, partsOf(client))
  return { remove: () => panel?.remove() }
}

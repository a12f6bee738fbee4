import { refuse } from '@joinery/http-client/common'
import { LiveClient } from '../client/live-client.ts'
import type { ClientFeature } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { hookOf } from '../common/features.ts'
import type { ClientOptions } from '../connection/client-options.ts'
import type { Feature } from './features.ts'

/** Options of `createClient` from `@joinery/client/lite`. */
export interface LiteClientOptions extends ClientOptions {
  /** The features to include, such as `[presence, undo]`. Default: none. */
  readonly features?: readonly Feature[]
}

const warnWithoutOutbox: ClientFeature = {
  start(parts) {
    parts.documents.ended.add(({ id }, isWaiting) => {
      if (!isWaiting || parts.closed || hookOf(parts.features, 'unsent')) return
      console.warn(`Joinery: "${id}" was closed with unsent edits, which wait until it is opened: add \`outbox\``)
    })
  },
}

/**
 * Creates a client, like `createClient` from `@joinery/client`, but with the listed features only. A call that needs
 * another one fails with `CLIENT_ARGUMENT`, and names it.
 */
export function createClient(options: LiteClientOptions): Client {
  const hooks = [...new Set(options.features)].map(
    (feature) => feature?.hooks?.() ?? refuse('CLIENT_ARGUMENT', 'import the `features` from joinery/client/lite'),
  )
  return new LiveClient(options, [...hooks, warnWithoutOutbox]).facade
}

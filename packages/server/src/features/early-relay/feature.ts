/** Relays changes before they are durable, to the subscriptions that ask for it. */
import { earlyRelayChannel, type ServeExtension } from '@joinery/sync/internal'
import type { ServiceParts } from '../../api/assemble.ts'
import type { LiveDocument } from '../../documents/live-document.ts'
import type { Feature } from '../../feature.ts'
import { Relay } from './relay.ts'

export const earlyRelayFeature: Feature<{ earlyRelay?: boolean | undefined }, { earlyRelay?: ServeExtension }> = {
  // On a shared store, only a commit proves that no other server has revoked a reader's access.
  attach: (parts, { earlyRelay = parts.store.watch === undefined }) =>
    earlyRelay ? { api: { earlyRelay: serveRelays(parts) } } : undefined,
  http: ({ earlyRelay }) => earlyRelay && { extensions: { [earlyRelayChannel]: earlyRelay } },
}

function serveRelays(parts: ServiceParts): ServeExtension {
  const relays = new WeakMap<LiveDocument, Relay>()
  const relayOf = (document: LiveDocument): Relay => {
    const relay = relays.get(document) ?? new Relay(document, parts)
    relays.set(document, relay)
    return relay
  }
  return (subscriber) => {
    const { principal, subscription } = subscriber
    const document = parts.registry.live({ tenant: principal.tenant, id: subscription.request.id })
    // An application that wraps the service may have opened another document than the requested one.
    const relay = document?.handle === subscription.handle ? relayOf(document) : undefined
    return { receive: () => relay?.add(subscriber), ended: () => relay?.remove(subscriber) }
  }
}

/** Lets any client deliver the signed changes of another. */

import { Budget } from '@joinery/sync'
import { deliveryChannel, type ServeExtension } from '@joinery/sync/internal'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import type { Feature } from '../../feature.ts'
import { type Credentials, ServedCourier } from './served-courier.ts'
import { Tickets } from './tickets.ts'

interface Options extends Credentials {
  readonly webrtc?: object | false | undefined
}

export const deliveryFeature: Feature<Options, { readonly delivery?: ServeExtension }> = {
  attach(parts, { keys, signOuts, webrtc }) {
    if (webrtc === false) return undefined
    const tickets = new Tickets(parts.store, parts.nowMs)
    const budget = new Budget(parts.sessionLimits.pendingBytesMax / 8, parts.sessionLimits.pendingTenantBytesMax / 8)
    const context = { keys, signOuts, tickets, budget, holders: new KeyedMutex(), ...parts }
    return { api: { delivery: (subscriber) => new ServedCourier(subscriber, context) } }
  },
  http: ({ delivery }) => delivery && { extensions: { [deliveryChannel]: delivery } },
}

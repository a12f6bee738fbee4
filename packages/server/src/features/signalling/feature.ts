/** Introduces the pages of a document to each other, so that they can connect directly. */
import { type ServeExtension, signallingChannel } from '@joinery/sync/internal'
import type { Feature } from '../../feature.ts'
import type { PeerNetwork } from '../../peers/network.ts'
import type { WebRtcOptions } from './ice.ts'
import { IssuedServers } from './issued-servers.ts'
import { Rooms } from './rooms.ts'
import { ServedPage } from './served-page.ts'
import { SignalRates } from './signal-rates.ts'

interface Options {
  readonly network?: PeerNetwork | undefined
  readonly webrtc?: WebRtcOptions | false | undefined
}

export const signallingFeature: Feature<Options, { readonly signalling?: ServeExtension }> = {
  attach({ scheduler, nowMs, onWarning }, { network, webrtc = {} }) {
    const issue = webrtc === false ? undefined : webrtc.issueIceServers
    const issued = issue && new IssuedServers({ issue, scheduler, onWarning })
    const context = { rooms: new Rooms(network), rates: new SignalRates(scheduler), scheduler, nowMs, webrtc, issued }
    return { api: { signalling: (subscriber) => new ServedPage(subscriber, context) } }
  },
  http: ({ signalling }) => signalling && { extensions: { [signallingChannel]: signalling } },
}

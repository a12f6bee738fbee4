/** Implements `doc.presence`. */

import type { ClientFeature } from '../client/parts.ts'
import { hookOf } from '../common/features.ts'
import { PresenceState } from './presence-state.ts'

export const presence: ClientFeature = {
  handle(document) {
    const { context, connection, features } = document.options
    const { host, limits } = context
    const state = new PresenceState({ host, limits, send: (bytes) => document.replica.present(bytes) })
    return {
      presence: state.facade,
      onPeers: (peers) => state.heard(peers),
      touch: () => state.live(document.replica.isLive, hookOf(features, 'keepsPresence')?.(document)),
      changeUser: () => state.changeUser(connection() === 'connecting'),
      close: () => state.close(),
    }
  },
}

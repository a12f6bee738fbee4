/** Attaches direct connections to a client. */

import { refuse } from '@joinery/http-client/common'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { hookOf } from '../common/features.ts'
import { randomName } from '../common/host.ts'
import { Watched } from '../common/listeners.ts'
import { addSource } from '../provisional/sources.ts'
import type { DocumentSource, ProvisionalDocument, Source } from '../provisional/types.ts'
import { SigningCourier } from './courier.ts'
import { type WebRtcLimits, webRtcLimits } from './limits.ts'
import { Mesh } from './mesh.ts'
import { keepPresence } from './presence.ts'
import { Room } from './room.ts'
import type { PageConnections, PageConnectionsOptions, PageConnectionsStatus } from './types.ts'

/** The longest delay that timers support. */
const LIMIT_MAX = 2 ** 31 - 1

/**
 * Connects this page directly to the other pages in its documents, which learn its network addresses. Call it once,
 * before opening documents; otherwise it throws `CLIENT_ARGUMENT`. Where WebRTC is missing or blocked, the client
 * continues through the server.
 */
export function connectPages(client: Client, options: PageConnectionsOptions = {}): PageConnections {
  const { context, features, attach } = partsOf(client)
  const { RTCPeerConnection: Connection = globalThis.RTCPeerConnection, iceTransportPolicy = 'all' } = options
  if (hookOf(features, 'keepsPresence')) refuse('CLIENT_ARGUMENT', 'connectPages() was already called for this client')
  if (iceTransportPolicy !== 'all' && iceTransportPolicy !== 'relay') {
    refuse('CLIENT_ARGUMENT', 'iceTransportPolicy must be "all" or "relay"')
  }
  const misplaced = Object.keys(options).find((name) => Object.hasOwn(webRtcLimits, name))
  if (misplaced) refuse('CLIENT_ARGUMENT', `pass ${misplaced} in the limits option`)
  const supported = typeof Connection === 'function'
  const mesh: Mesh = new Mesh({
    host: context.host,
    limits: limitsOf(options.limits),
    createConnection: (iceServers) => new Connection({ iceServers, iceTransportPolicy }),
    connectNow: () => client.connectNow(),
    onStatus: () => status.touch(),
  })
  const status = new Watched<PageConnectionsStatus>(() => ({ supported, pages: mesh.pages, lastError: mesh.lastError }))
  const rooms = new Rooms(mesh, randomName(context.randomBytes))
  const couriers = new WeakMap<ProvisionalDocument, SigningCourier>()
  const courier = (document: ProvisionalDocument): SigningCourier => {
    const found = couriers.get(document) ?? new SigningCourier(document)
    couriers.set(document, found)
    return found
  }
  const source: Source = (document) => (supported ? rooms.open(document, courier(document)) : {})
  // Also without WebRTC, because the storage may hold provisional changes.
  addSource(client, source, { courier, waitMsMax: options.waitMsMax })
  attach(keepPresence())
  return {
    get status() {
      return status.value
    },
    onStatus: (listener) => status.listen(listener),
    close: () => rooms.close(),
  }
}

class Rooms {
  readonly #mesh: Mesh
  readonly #secret: string
  readonly #open = new Set<Room>()
  #isClosed = false

  constructor(mesh: Mesh, secret: string) {
    this.#mesh = mesh
    this.#secret = secret
  }

  open(document: ProvisionalDocument, courier: SigningCourier): DocumentSource {
    if (this.#isClosed) return {}
    const onClose = (): void => {
      this.#open.delete(room)
      if (this.#open.size === 0) this.#mesh.disconnectAll()
    }
    const room = new Room(document, { mesh: this.#mesh, secret: this.#secret, courier, onClose })
    this.#open.add(room)
    return room
  }

  close(): void {
    this.#isClosed = true
    for (const room of this.#open) room.close()
  }
}

function limitsOf(given: Partial<WebRtcLimits> = {}): WebRtcLimits {
  const entries = Object.entries(given).filter(([, value]) => value !== undefined)
  for (const [name, value] of entries) {
    if (!Object.hasOwn(webRtcLimits, name)) refuse('CLIENT_ARGUMENT', `unknown limit "${name}"`)
    if (!Number.isInteger(value) || value < 1 || value > LIMIT_MAX) {
      refuse('CLIENT_ARGUMENT', `limits.${name} must be an integer from 1 to ${LIMIT_MAX}, got ${value}`)
    }
  }
  return { ...webRtcLimits, ...Object.fromEntries(entries) }
}

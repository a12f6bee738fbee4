/** Encrypts presence and one-off events, which the server relays without storing them. */
import type { Peers } from '@joinery/sync'
import type { EventFrame } from '@joinery/sync/internal'
import { openEnvelope, readHeader, sealEnvelope } from '../content/envelope.ts'
import type { Membership } from '../keys/membership.ts'

type Signal = 'presence' | 'event'

/** The most that an envelope adds to a signal of 4 kB. */
export const SIGNAL_OVERHEAD_BYTES = 296

const NOTHING = new Uint8Array()

export function sealSignal(membership: Membership | undefined, kind: Signal, body: Uint8Array): Uint8Array {
  return membership?.sealer && body.length > 0 ? sealEnvelope(membership.sealer, kind, body) : NOTHING
}

/** Peers whose state is not from a current member count as absent. */
export function openPeers(membership: Membership | undefined, peers: Peers['peers']): Promise<Peers['peers']> {
  return Promise.all(
    peers.map(async (peer) => ({ ...peer, state: (await open(membership, 'presence', peer.state)).body })),
  )
}

/** An event that is not from a current member gets an empty payload, and is not delivered. */
export async function openEvent(membership: Membership | undefined, frame: EventFrame): Promise<EventFrame> {
  if (frame.kind !== 'event') return frame
  const { body, who = frame.who } = await open(membership, 'event', frame.payload)
  return { ...frame, payload: body, who }
}

async function open(membership: Membership | undefined, kind: Signal, bytes: Uint8Array) {
  const header = readHeader(bytes)
  const sender = header?.kind === kind ? membership?.senderAt(header) : undefined
  if (!sender?.key || !membership?.roleOf(sender) || membership.retired.has(sender.sign)) return { body: NOTHING }
  const body = await openEnvelope({ ...sender, key: sender.key }, bytes)
  return { body: body ?? NOTHING, who: membership.nameOf(sender) }
}

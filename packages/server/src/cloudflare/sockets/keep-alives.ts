/** Recognizes the frames that a client sends even while its user does nothing. */
import { createHash } from 'node:crypto'
import { decodeClientFrame, kinds, SessionRefusal, sessionLimits } from '@joinery/sync'

const ROUTINE: ReadonlySet<number | undefined> = new Set([kinds.ping, kinds.pong, kinds.auth, kinds.credit])

export class KeepAlives {
  /** A digest of the last presence state, by handle. */
  readonly #presence = new Map<number, string>()

  /** Records a frame, and returns whether it is a keep-alive. */
  take(bytes: Uint8Array): boolean {
    const frame = bytes[0] === kinds.presence ? peekFrame(bytes) : undefined
    if (frame?.kind !== 'presence') return ROUTINE.has(bytes[0])
    const digest = createHash('sha256').update(frame.state).digest('base64')
    if (this.#presence.get(frame.handle) === digest) return true
    if (this.#presence.size > sessionLimits.channelsMax) this.#presence.clear()
    this.#presence.set(frame.handle, digest)
    return false
  }
}

/** Returns undefined for a malformed frame, which the session reports. */
export function peekFrame(bytes: Uint8Array): ReturnType<typeof decodeClientFrame> | undefined {
  try {
    return decodeClientFrame(bytes)
  } catch (error) {
    if (error instanceof SessionRefusal) return undefined
    throw error
  }
}

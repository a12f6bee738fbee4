/** Parses the untrusted requests of the signalling channel. */
import { decodeUtf8 } from '@joinery/core'
import { SessionRefusal } from '@joinery/sync'
import type { SignallingRequest } from '@joinery/sync/internal'

/** Returns undefined for an unknown kind, which a later client may send. Throws `SessionRefusal` (`malformed`). */
export function readRequest(payload: Uint8Array): SignallingRequest | undefined {
  const members = parse(payload)
  const text = (name: string): string => {
    const value = members?.[name]
    if (typeof value === 'string') return value
    throw new SessionRefusal('malformed', `"${name}" in a signalling request must be a string`)
  }
  const kind = text('kind')
  if (kind === 'join') return { kind, secret: text('secret') }
  if (kind === 'signal') return { kind, to: text('to'), data: text('data') }
  return kind === 'leave' ? { kind } : undefined
}

function parse(payload: Uint8Array): Readonly<Record<string, unknown>> | null {
  try {
    return JSON.parse(decodeUtf8(payload))
  } catch (cause) {
    throw new SessionRefusal('malformed', 'a signalling request must be JSON', { cause })
  }
}

/** Opens a stored envelope, and decides whether its content counts. */
import { CoreError } from '@joinery/core'
import { toBytes } from '../crypto/base64url.ts'
import { digest } from '../crypto/symmetric.ts'
import type { Membership, Sender } from '../keys/membership.ts'
import { idOf } from './carrier.ts'
import { openEnvelope, readHeader } from './envelope.ts'
import { decodePart, type Part } from './parts.ts'

interface Stored {
  readonly id: string
  readonly text: string
}

export interface Opened<P extends Part = Part> extends Stored {
  /** `unauthorized` if the author may not write. */
  readonly verdict: 'accepted' | 'unauthorized'
  readonly sender: Sender
  readonly part: P
}

interface Unopened extends Stored {
  /** `withheld` if the envelope is from before this person joined without history, `unsupported` if too new. */
  readonly verdict: 'no-key' | 'withheld' | 'invalid' | 'unsupported' | 'marker'
  readonly sender?: Sender
  readonly part?: undefined
}

export type Inspected = Opened | Unopened

export const isAccepted = (envelope: Inspected): envelope is Opened => envelope.verdict === 'accepted'

interface Hints {
  /** A previous result for the same id, which saves decrypting the envelope again. */
  readonly earlier?: Inspected | undefined
  /** Whether this device has sealed the envelope. It then counts here, even if the key or the role has changed. */
  readonly isOwn?: boolean
}

export async function inspect(
  membership: Membership,
  text: string,
  { earlier, isOwn }: Hints = {},
): Promise<Inspected> {
  const stored = { id: idOf(text), text }
  const header = readHeader(text)
  if (!header || header.kind === 'presence' || header.kind === 'event') return { ...stored, verdict: 'invalid' }
  const sender = membership.senderAt(header) ?? (isOwn ? membership.draftSenderAt(header) : undefined)
  if (sender === undefined) return { ...stored, verdict: 'no-key' }
  const { key } = sender
  if (header.kind === 'marker') {
    // It only stops readers of format 1, so a member without its key misses nothing.
    const isForged = key !== undefined && !(await openEnvelope({ ...sender, key }, toBytes(text)))
    return { ...stored, verdict: isForged ? 'invalid' : 'marker' }
  }
  if (key === undefined) return { ...stored, sender, verdict: membership.sealer ? 'withheld' : 'no-key' }
  const isKnown =
    earlier?.text === text && earlier.sender?.sign === sender.sign && earlier.sender.epoch === sender.epoch
  const part = (isKnown && earlier.part) || partOf(header.kind, await openEnvelope({ ...sender, key }, toBytes(text)))
  if (part === undefined) return { ...stored, verdict: 'invalid' }
  const counts = (sender.couldWrite && (isOwn || membership.mayWrite(sender))) || membership.kept.has(digest(text))
  if (part === 'unsupported') return { ...stored, verdict: counts ? part : 'invalid' }
  return { ...stored, sender, part, verdict: counts ? 'accepted' : 'unauthorized' }
}

function partOf(kind: Part['kind'] | 'unknown', body: Uint8Array | undefined): Part | 'unsupported' | undefined {
  try {
    return body && (kind === 'unknown' ? 'unsupported' : decodePart(kind, body))
  } catch (error) {
    if (error instanceof CoreError) return error.code === 'CORE_FORMAT_UNSUPPORTED' ? 'unsupported' : undefined
    throw error
  }
}

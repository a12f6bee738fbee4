/**
 * A removed device knows the key that signs a person's entries until the log has their new one. An entry that is
 * signed with a replaced key therefore carries a proof of the current one, for the person's other devices.
 */
import { toText } from '../crypto/base64url.ts'
import { derive } from '../crypto/symmetric.ts'
import type { HeldKeys } from './document-keys.ts'
import type { KeyEntry, LogNode } from './key-log.ts'

export function endorsementOf(
  { document, pairs }: HeldKeys,
  { endorsement: _, ...entry }: KeyEntry,
): string | undefined {
  const current = pairs.at(-1)
  return current && toText(derive(current.seed, 'endorsement', document, JSON.stringify(entry)))
}

/** Whether a device with the person's current key has made the entry, and so has accepted all earlier ones. */
export function isEndorsed(held: HeldKeys, { signer, entry }: LogNode): boolean {
  if (signer.sign === held.pairs.at(-1)?.sign) return true
  return entry.endorsement !== undefined && entry.endorsement === endorsementOf(held, entry)
}

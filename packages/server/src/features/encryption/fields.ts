/** The root fields by which an encrypted document is recognized. */
import type { Doc } from '@joinery/core'

export const KEYS = 'joinery:keys'

const FIELDS = ['joinery:envelopes', KEYS, 'joinery:salts', 'joinery:files', 'joinery:revision']

export function isEncrypted(doc: Doc): boolean {
  return FIELDS.some((name) => doc.find([name]) !== undefined)
}

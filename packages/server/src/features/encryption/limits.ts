/** Size limits for identities and key logs. */
import { ServerError } from '../../errors.ts'

/** Maximum size of one entry of an identity, in UTF-8. */
export const identityEntryBytesMax = 131_072
/** Maximum size of an identity, as a JSON array. */
export const identityBytesMax = 2_000_000
/** Maximum size of one entry of a key log, in UTF-8. Slightly less than the limit for any value in a document. */
export const keyEntryBytesMax = 1_048_000

export function requireSize(what: string, text: string, bytesMax: number): void {
  const bytes = Buffer.byteLength(text)
  if (bytes > bytesMax) throw new ServerError('LIMIT_EXCEEDED', `${what} is limited to ${bytesMax} bytes, got ${bytes}`)
}

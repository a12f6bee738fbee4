/** Reads a JSON Web Token without verifying it, which is the server's job. */
import { decodeUtf8 } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'

export type Claims = Readonly<Record<string, unknown>>

/** Returns no claims for other credentials, such as API keys. */
export function claimsOf(credential = ''): Claims {
  const payload = credential.split('.')[1] ?? ''
  try {
    return { ...JSON.parse(decodeUtf8(fromBase64(payload.replaceAll('-', '+').replaceAll('_', '/')))) }
  } catch {
    // Not a token, so only the server can interpret it.
    return {}
  }
}

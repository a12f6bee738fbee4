import type { Problem } from '../errors.ts'

/** The request line limit of common proxies. */
const ENCODED_MAX = 8_192

/**
 * Returns a problem if the id cannot be used in a URL: empty and dot segments are dropped, lone surrogates cannot be
 * encoded, and very long URLs are rejected. All other ids are left for the server to validate.
 */
export function idProblem(id: string): Problem | undefined {
  if (!/^\.{0,2}$|\p{Cs}/u.test(id) && encodeURIComponent(id).length <= ENCODED_MAX) return undefined
  return { code: 'CLIENT_ARGUMENT', status: 0, detail: 'invalid document id' }
}

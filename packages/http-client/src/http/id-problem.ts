import type { Problem } from '../errors.ts'

/** What common proxies allow for a whole request line. */
const ENCODED_MAX = 8_192

/**
 * Why no request can name a document; undefined if one can. A URL drops an empty or dot segment, cannot hold a lone
 * surrogate, and is turned away unread if it is very long. The server judges all other ids.
 */
export function idProblem(id: string): Problem | undefined {
  if (!/^\.{0,2}$|\p{Cs}/u.test(id) && encodeURIComponent(id).length <= ENCODED_MAX) return undefined
  return { code: 'CLIENT_ARGUMENT', status: 0, detail: 'invalid document id' }
}

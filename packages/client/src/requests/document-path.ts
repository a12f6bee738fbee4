import { refuse } from '@joinery/http-client/common'

/** Encodes one segment of a path. Throws `CLIENT_ARGUMENT` if a URL would drop it or cannot contain it. */
export function segmentOf(value: string, name: string): string {
  if (typeof value === 'string' && !/^\.{0,2}$|\p{Cs}/u.test(value)) return encodeURIComponent(value)
  return refuse('CLIENT_ARGUMENT', `expected ${name}, got ${JSON.stringify(value)}`)
}

export const documentPath = (id: string): string => `/docs/${segmentOf(id, 'a document id')}`

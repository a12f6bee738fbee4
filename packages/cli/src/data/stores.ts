/** The addresses of the stores that a command moves data between. */
import { parseStoreUrl, type StoreUrl } from '@joinery/storage/url'
import { UsageError } from '../failure.ts'

/** Parses a store URL. Rejects in-memory stores, which would be lost when the command exits. */
export function lastingStore(text: string): StoreUrl {
  const url = parseStoreUrl(text)
  if (url.kind !== 'memory') return url
  throw new UsageError(
    'an in-memory store would be lost when the command exits',
    'Specify the address of a store on disk or in a database.',
  )
}

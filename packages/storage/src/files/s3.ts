/** Stores file content in an S3-compatible bucket, which several servers can share. Each piece is an object. */
import type { FileStore } from '@joinery/sync'
import { type BucketAccess, BucketError, bucketRequests } from './s3-requests.ts'
import { type Listing, parseListing } from './s3-xml.ts'

export interface S3FilesOptions extends BucketAccess {
  /** The prefix of all object keys. Must be empty or end with a slash. */
  readonly prefix: string
}

/** The number of concurrent DELETE requests. Not every service supports batch deletion. */
const REMOVALS = 16
const PROBE = 'joinery-stores/probe'

export function s3Files({ prefix, ...access }: S3FilesOptions): FileStore {
  const closing = new AbortController()
  const send = bucketRequests(access, closing.signal)
  const at = (name: string): string => `/${prefix}${name}`
  const page = async (folder: string, token: string | undefined): Promise<Listing> => {
    const query = new URLSearchParams({ 'list-type': '2', prefix: prefix + folder })
    if (token !== undefined) query.set('continuation-token', token)
    const listing = parseListing(String(await send('GET', `?${query}`)))
    if (listing !== undefined && (token === undefined || listing.next !== token)) return listing
    throw new BucketError(access.bucket, 'did not return a valid page of ListObjectsV2 results')
  }
  let exists = false
  return {
    async prepare() {
      if (exists) return
      try {
        await page(PROBE, undefined)
      } catch (error) {
        if (!(error instanceof BucketError) || error.s3Code !== 'NoSuchBucket') throw error
        // Some services, such as SeaweedFS, create a bucket on its first write. On other services, this write fails.
        await send('PUT', at(PROBE), new Uint8Array())
        await send('DELETE', at(PROBE))
      }
      exists = true
    },
    async write(name, bytes) {
      await send('PUT', at(name), bytes)
    },
    read: (name) => send('GET', at(name)),
    async remove(names) {
      for (let i = 0; i < names.length; i += REMOVALS) {
        // Wait for all requests, so that no deletion is still running when the caller sees an error.
        const results = await Promise.allSettled(names.slice(i, i + REMOVALS).map((name) => send('DELETE', at(name))))
        for (const result of results) if (result.status === 'rejected') throw result.reason
      }
    },
    async *list(folder) {
      let token: string | undefined
      do {
        const { objects, next } = await page(folder, token)
        for (const object of objects) yield { ...object, name: object.name.slice(prefix.length) }
        token = next
      } while (token !== undefined)
    },
    close: async () => closing.abort(new Error('the file store was closed')),
  }
}

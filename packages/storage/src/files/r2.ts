/** Stores file content in Cloudflare R2, through a Worker's binding. Each piece is an object, as in `s3.ts`. */
import { type FileStore, StoreError } from '@joinery/sync'
import { toStoreError } from '../common/failure.ts'

/** The part of Cloudflare's `R2Bucket` that the file store uses. */
export interface R2Bucket {
  /** Reads an object. Resolves to null if it does not exist. */
  get(key: string): Promise<{ arrayBuffer(): Promise<ArrayBuffer> } | null>
  /** Stores an object durably. */
  put(key: string, value: Uint8Array): Promise<unknown>
  /** Deletes up to 1,000 objects. */
  delete(keys: string[]): Promise<void>
  /** Lists one page of objects, in the order of their keys. */
  list(options: { prefix: string; cursor?: string }): Promise<{
    readonly objects: readonly { readonly key: string; readonly size: number; readonly uploaded: Date }[]
    readonly truncated: boolean
    readonly cursor?: string
  }>
}

const DELETED_KEYS_MAX = 1_000
/** R2 allows keys of 1,024 bytes, and the name of a piece takes up to 200. */
const PREFIX_BYTES_MAX = 824
/** R2's InternalError, ServiceUnavailable and TooManyRequests, and the runtime's error for a broken connection. */
const TRANSIENT = /\((10001|10043|10058)\)|Network connection lost/
/** The later delays exceed a second, because R2 accepts one write per second to the same key. */
const RETRY_DELAYS_MS = [100, 1_100, 2_200]

/**
 * Returns a file store that keeps its pieces in the folder `root` of a bucket. Give each store its own folder, which
 * must not contain that of another. Throws `STORE_ARGUMENT` if the binding is missing or `root` is too long.
 */
export function r2Files(bucket: R2Bucket, root: string): FileStore {
  const prefix = root === '' || root.endsWith('/') ? root : `${root}/`
  checkArguments(bucket, prefix)
  return {
    async write(name, bytes) {
      await retried(() => bucket.put(prefix + name, bytes))
    },
    read: (name) =>
      retried(async () => {
        const object = await bucket.get(prefix + name)
        return object === null ? undefined : new Uint8Array(await object.arrayBuffer())
      }),
    async remove(names) {
      for (let i = 0; i < names.length; i += DELETED_KEYS_MAX) {
        await retried(() => bucket.delete(names.slice(i, i + DELETED_KEYS_MAX).map((name) => prefix + name)))
      }
    },
    async *list(folder) {
      let cursor: string | undefined
      do {
        const page = await retried(() => bucket.list({ prefix: prefix + folder, ...(cursor && { cursor }) }))
        for (const { key, size, uploaded } of page.objects) {
          yield { name: key.slice(prefix.length), bytes: size, writtenMs: uploaded.getTime() }
        }
        cursor = page.truncated ? page.cursor : undefined
      } while (cursor !== undefined)
    },
    close: () => Promise.resolve(),
  }
}

function checkArguments(bucket: R2Bucket | undefined, prefix: string): void {
  if (typeof bucket?.put !== 'function') {
    throw new StoreError('STORE_ARGUMENT', `expected the binding of an R2 bucket, got ${typeof bucket}`)
  }
  if (Buffer.byteLength(prefix) > PREFIX_BYTES_MAX) {
    const expected = `a prefix of at most ${PREFIX_BYTES_MAX} bytes`
    throw new StoreError('STORE_ARGUMENT', `expected ${expected}, got ${JSON.stringify(prefix)}`)
  }
}

async function retried<T>(request: () => Promise<T>): Promise<T> {
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await request()
    } catch (error) {
      const delayMs = RETRY_DELAYS_MS[attempt]
      if (delayMs === undefined || !TRANSIENT.test(String(error))) throw toStoreError(error, 'a request to R2 failed')
      await new Promise((resolve) => setTimeout(resolve, delayMs))
    }
  }
}

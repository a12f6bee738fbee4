/** Locates and opens file storage. Files are stored next to the documents unless a separate URL is given. */
import { resolve } from 'node:path'
import type { FileStore } from '@joinery/sync'
import { formatS3Url, locateBucket, parseS3Url, type S3Url, type Variables } from './files/s3-url.ts'
import { refuseFilesUrl } from './files/url-refusal.ts'
import { quoteUrl } from './quote-url.ts'
import { formatStoreUrl, type PostgresUrl, parseStoreUrl, type StoreUrl } from './url.ts'

export type FilesUrl =
  { readonly kind: 'memory' } | { readonly kind: 'folder'; readonly path: string } | PostgresUrl | S3Url

/** Returns the default file storage location for a store. */
export function filesBeside(store: StoreUrl): FilesUrl {
  return 'path' in store ? { kind: 'folder', path: `${store.path}.files` } : store
}

/**
 * Parses `folder:PATH`, `s3://BUCKET/PREFIX?endpoint=…&region=…&addressing=…` or `memory:`. Given a store URL,
 * returns that store's default file location. Throws `StoreUrlError`.
 */
export function parseFilesUrl(text: string): FilesUrl {
  const [, scheme, rest = ''] = /^([a-z][a-z0-9+.-]+):(.*)$/is.exec(text) ?? []
  if (scheme === 'memory' && rest === '') return { kind: 'memory' }
  if (scheme === 'folder' && rest !== '') return { kind: 'folder', path: resolve(rest) }
  if (scheme === 's3') return parseS3Url(text)
  if (scheme !== undefined && scheme !== 'folder' && scheme !== 'memory') return filesBeside(parseStoreUrl(text))
  return refuseFilesUrl(`${quoteUrl(text)} is not a valid file store URL, such as folder:PATH`)
}

/** Formats a location in the syntax of `parseFilesUrl`, without passwords. */
export function formatFilesUrl(url: FilesUrl): string {
  if (url.kind === 'folder') return `folder:${url.path}`
  return url.kind === 's3' ? formatS3Url(url) : formatStoreUrl(url)
}

/** Lazily loads and opens a file store. `variables` holds S3 settings. Throws `StoreUrlError` or `StoreError`. */
export async function openFileStore(url: FilesUrl, variables: Variables = process.env): Promise<FileStore> {
  switch (url.kind) {
    case 'memory': {
      const { memoryFiles } = await import('./files/memory.ts')
      return memoryFiles()
    }
    case 'folder': {
      const { folderFiles } = await import('./files/folder.ts')
      return folderFiles(url.path)
    }
    case 'postgres': {
      const { postgresFiles } = await import('./files/postgres.ts')
      const schema = url.schema !== undefined && { schema: url.schema }
      return await postgresFiles({ url: url.address, ...schema, readOnly: url.readOnly === true })
    }
    case 's3': {
      const { root, region } = locateBucket(url, variables)
      const [{ s3Files }, { openKeySource }] = await Promise.all([
        import('./files/s3.ts'),
        import('./files/s3-keys.ts'),
      ])
      return s3Files({ root, region, bucket: url.bucket, prefix: url.prefix, keys: await openKeySource(variables) })
    }
  }
}

/** Locates and opens file storage. Files are stored next to the documents unless a separate URL is given. */
import { resolve } from 'node:path'
import type { FileStore } from '@joinery/sync'
import { quoteUrl } from './quote-url.ts'
import { formatStoreUrl, type PostgresUrl, parseStoreUrl, type StoreUrl, StoreUrlError } from './url.ts'

export type FilesUrl =
  | { readonly kind: 'memory' }
  | { readonly kind: 'folder'; readonly path: string }
  | PostgresUrl
  | {
      readonly kind: 's3'
      readonly bucket: string
      readonly prefix: string
      readonly endpoint?: string
      readonly region?: string
    }

const ADVICE =
  'Use folder:PATH for a directory, postgres://USER@HOST/DATABASE for a database, s3://BUCKET/PREFIX for a bucket, or memory: for temporary storage.'

function refuse(message: string): never {
  throw Object.assign(new StoreUrlError(message), { advice: ADVICE })
}

/** Returns the default file storage location for a store. */
export function filesBeside(store: StoreUrl): FilesUrl {
  return 'path' in store ? { kind: 'folder', path: `${store.path}.files` } : store
}

/**
 * Parses `folder:PATH`, `s3://BUCKET/PREFIX?endpoint=…&region=…` or `memory:`. Given a store URL, returns that store's
 * default file location. Throws `StoreUrlError`.
 */
export function parseFilesUrl(text: string): FilesUrl {
  const [, scheme, rest = ''] = /^([a-z][a-z0-9+.-]+):(.*)$/is.exec(text) ?? []
  if (scheme === 'memory' && rest === '') return { kind: 'memory' }
  if (scheme === 'folder' && rest !== '') return { kind: 'folder', path: resolve(rest) }
  if (scheme === 's3') return parseS3(text)
  if (scheme !== undefined && scheme !== 'folder' && scheme !== 'memory') return filesBeside(parseStoreUrl(text))
  return refuse(`${quoteUrl(text)} is not a valid file store URL, such as folder:PATH`)
}

/** Formats a location in the syntax of `parseFilesUrl`, without passwords. */
export function formatFilesUrl(url: FilesUrl): string {
  if (url.kind === 'folder') return `folder:${url.path}`
  if (url.kind !== 's3') return formatStoreUrl(url)
  const { bucket, prefix, endpoint, region } = url
  const query = new URLSearchParams({ ...(endpoint && { endpoint }), ...(region && { region }) })
  return `s3://${bucket}/${prefix}${query.size > 0 ? `?${query}` : ''}`
}

/** Allows only characters that need no escaping in URLs and listings. */
const NAME = /^[\w.-]+$/
const PREFIX = /^(\/[\w.-]+)*\/?$/
const ENDPOINT = /^https?:\/\/[^/]+(\/[\w.~-]+)*\/?$/

function parseS3(text: string): FilesUrl {
  const url = URL.canParse(text) ? new URL(text) : refuse(`${quoteUrl(text)} is not a valid S3 bucket URL`)
  const { hostname: bucket, pathname, searchParams } = url
  const { endpoint, region, ...others } = Object.fromEntries(searchParams)
  const isKnown = NAME.test(bucket) && PREFIX.test(pathname) && Object.keys(others).length === 0
  if (!isKnown || url.username !== '')
    refuse('expected s3://BUCKET/PREFIX?endpoint=URL&region=NAME without credentials')
  if (endpoint !== undefined && !ENDPOINT.test(endpoint)) {
    refuse(`expected an endpoint such as https://storage.example.com/s3, got ${quoteUrl(endpoint)}`)
  }
  const prefix = pathname.replaceAll(/^\/|\/$/g, '')
  return {
    kind: 's3',
    bucket,
    prefix: prefix && `${prefix}/`,
    ...(endpoint && { endpoint }),
    ...(region && { region }),
  }
}

type Variables = Readonly<Record<string, string | undefined>>

/** Lazily loads and opens a file store. `variables` holds S3 credentials. Throws `StoreUrlError` or `StoreError`. */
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
      const {
        AWS_ACCESS_KEY_ID: accessKeyId,
        AWS_SECRET_ACCESS_KEY: secretAccessKey,
        AWS_SESSION_TOKEN: sessionToken,
      } = variables
      if (!accessKeyId || !secretAccessKey) refuse('S3 storage requires AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY')
      const { s3Files } = await import('./files/s3.ts')
      const region = url.region ?? variables.AWS_REGION ?? 'us-east-1'
      const endpoint = url.endpoint ?? `https://s3.${region}.amazonaws.com`
      return s3Files({ ...url, region, endpoint, accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) })
    }
  }
}

/** Parses and opens store URLs: `sqlite:PATH`, `leveldb:DIR`, `postgres://…` and `memory:`. */
import { resolve } from 'node:path'
import type { Store } from '@joinery/sync'
import { hostsOf, withHosts } from './postgres/hosts.ts'
import { quoteUrl } from './quote-url.ts'

export type StoreUrl =
  { readonly kind: 'memory' } | { readonly kind: 'sqlite' | 'leveldb'; readonly path: string } | PostgresUrl

export interface PostgresUrl {
  readonly kind: 'postgres'
  readonly address: string
  readonly schema?: string
  /** See the `readOnly` option of `postgresStore`. */
  readonly readOnly?: boolean
  /** The address without its password: the only form that may be printed or logged. */
  readonly shown: string
}

/** The store that a server uses if none is configured. */
export const defaultStoreUrl = 'sqlite:joinery.sqlite'

const ADVICE =
  'Use sqlite:PATH for a file, leveldb:DIR for a directory, postgres://USER@HOST/DATABASE for a database, or memory: for temporary storage.'

/** Thrown for an invalid store URL. The message never quotes a password. */
export class StoreUrlError extends Error {
  override readonly name = 'StoreUrlError'
  readonly code = 'STORE_URL_INVALID'
  readonly advice: string = ADVICE
}

/** Parses a store URL. Throws `StoreUrlError` if it is invalid. */
export function parseStoreUrl(text: string): StoreUrl {
  if (text === 'memory:' || text === 'memory') return { kind: 'memory' }
  const [, scheme, rest = ''] = /^([a-z][a-z0-9+.-]*):(.*)$/is.exec(text) ?? []
  switch (scheme) {
    case undefined:
      throw new StoreUrlError(`${quoteUrl(text)} is not a store URL`)
    case 'memory':
      throw new StoreUrlError('the store URL "memory:" must have nothing after the colon')
    case 'sqlite':
      if (rest === '' || rest === ':memory:') throw new StoreUrlError('a sqlite: URL needs the path to a file')
      return { kind: 'sqlite', path: resolve(rest) }
    case 'leveldb':
      if (rest === '') throw new StoreUrlError('a leveldb: URL needs the path to a directory')
      return { kind: 'leveldb', path: resolve(rest) }
    case 'postgres':
    case 'postgresql':
      return parsePostgres(text)
    default:
      throw new StoreUrlError(`unknown store URL scheme ${JSON.stringify(scheme)}`)
  }
}

/** Parses a PostgreSQL URL. Errors never quote it, because it may contain a password. */
function parsePostgres(text: string): StoreUrl {
  const hosts = hostsOf(text)
  const urls = hosts.map((host) => URL.parse(withHosts(text, [host])))
  const [url] = urls
  if (!url || urls.includes(null) || !/^postgres(ql)?:\/\//.test(text)) {
    throw new StoreUrlError('invalid PostgreSQL URL: expected postgres://USER@HOST/DATABASE')
  }
  const schema = url.searchParams.get('schema')
  url.searchParams.delete('schema')
  const address = withHosts(url.href, hosts)
  url.password = ''
  // The query string may contain a password too.
  url.search = ''
  const shown = withHosts(url.href, hosts) + (schema === null ? '' : `?schema=${encodeURIComponent(schema)}`)
  return {
    kind: 'postgres',
    address,
    shown,
    ...(schema !== null && { schema }),
  }
}

/** Opens a store, loading only its adapter. The other drivers would add about 10 % to memory and startup time. */
export async function openStore(
  url: StoreUrl,
  { mayCreate = true, journal = false }: { readonly mayCreate?: boolean; readonly journal?: boolean } = {},
): Promise<Store> {
  switch (url.kind) {
    case 'memory': {
      const { memoryStore } = await import('./memory.ts')
      return memoryStore()
    }
    case 'sqlite': {
      const { sqliteStore } = await import('./sqlite.ts')
      return await sqliteStore({ path: url.path, journal })
    }
    case 'leveldb': {
      const { levelStore } = await import('./leveldb.ts')
      return await levelStore({ path: url.path })
    }
    case 'postgres': {
      const { postgresStore } = await import('./postgres.ts')
      const schema = url.schema !== undefined && { schema: url.schema }
      const { address, readOnly = false } = url
      return await postgresStore({ url: address, ...schema, mayCreate, readOnly })
    }
  }
}

export function formatStoreUrl(url: StoreUrl): string {
  switch (url.kind) {
    case 'memory':
      return 'memory:'
    case 'postgres':
      return url.shown
    default:
      return `${url.kind}:${url.path}`
  }
}

/** Returns the store's file system path, or undefined for in-memory and PostgreSQL stores. */
export function storePath(url: StoreUrl): string | undefined {
  return 'path' in url ? url.path : undefined
}

/** `sqlite:PATH`, `leveldb:DIR`, `postgres://…` and `memory:`, and the stores behind them. */
import { resolve } from 'node:path'
import type { Store } from '@joinery/sync'

export type StoreUrl =
  | { readonly kind: 'memory' }
  | { readonly kind: 'sqlite' | 'leveldb'; readonly path: string }
  | PostgresUrl

export interface PostgresUrl {
  readonly kind: 'postgres'
  readonly address: string
  readonly schema?: string
  /** See `compress` of `postgresStore`. */
  readonly compress?: boolean
  /** The address without its password: the only form that may be printed or logged. */
  readonly shown: string
}

/** Where a server keeps its documents that is told nothing else. */
export const defaultStoreUrl = 'sqlite:joinery.sqlite'

const ADVICE =
  'Use sqlite:PATH for a file, leveldb:DIR for a directory, postgres://USER@HOST/DATABASE for a database, or memory: for what does not last.'

/** A text that is no address of a store. Its message quotes no password. */
export class StoreUrlError extends Error {
  override readonly name = 'StoreUrlError'
  readonly code = 'STORE_URL_INVALID'
  readonly advice: string = ADVICE
}

/** Throws `StoreUrlError`. */
export function parseStoreUrl(text: string): StoreUrl {
  if (text === 'memory:' || text === 'memory') return { kind: 'memory' }
  const [, scheme, rest = ''] = /^([a-z][a-z0-9+.-]*):(.*)$/is.exec(text) ?? []
  switch (scheme) {
    case undefined:
      throw new StoreUrlError(`${JSON.stringify(text)} is not a store`)
    case 'memory':
      throw new StoreUrlError('memory: takes nothing after the colon')
    case 'sqlite':
      if (rest === '' || rest === ':memory:') throw new StoreUrlError('sqlite: needs the path of a file')
      return { kind: 'sqlite', path: resolve(rest) }
    case 'leveldb':
      if (rest === '') throw new StoreUrlError('leveldb: needs the path of a directory')
      return { kind: 'leveldb', path: resolve(rest) }
    case 'postgres':
    case 'postgresql':
      return parsePostgres(text)
    default:
      throw new StoreUrlError(`there is no store of kind ${JSON.stringify(scheme)}`)
  }
}

/** What is wrong with it is not quoted: it may hold a password. */
function parsePostgres(text: string): StoreUrl {
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (!url || !/^postgres(ql)?:\/\//.test(text)) {
    throw new StoreUrlError('the address of the PostgreSQL store cannot be read')
  }
  const schema = url.searchParams.get('schema')
  url.searchParams.delete('schema')
  const compress = url.searchParams.get('compress') ?? 'false'
  if (compress !== 'true' && compress !== 'false') throw new StoreUrlError('expected compress=true or compress=false')
  url.searchParams.delete('compress')
  const address = url.href
  url.password = ''
  // A password may stand among the parameters as well.
  url.search = ''
  const shown = schema === null ? url.href : `${url.href}?schema=${encodeURIComponent(schema)}`
  return {
    kind: 'postgres',
    address,
    shown,
    ...(schema !== null && { schema }),
    ...(compress === 'true' && { compress: true }),
  }
}

/** Opens the store. Only its own adapter is loaded: the drivers of the others would cost a tenth of the memory and of the start. */
export async function openStore(
  url: StoreUrl,
  { mayCreate = true }: { readonly mayCreate?: boolean } = {},
): Promise<Store> {
  switch (url.kind) {
    case 'memory': {
      const { memoryStore } = await import('./memory.ts')
      return memoryStore()
    }
    case 'sqlite': {
      const { sqliteStore } = await import('./sqlite.ts')
      return await sqliteStore({ path: url.path })
    }
    case 'leveldb': {
      const { levelStore } = await import('./leveldb.ts')
      return await levelStore({ path: url.path })
    }
    case 'postgres': {
      const { postgresStore } = await import('./postgres.ts')
      const schema = url.schema !== undefined && { schema: url.schema }
      return await postgresStore({ url: url.address, ...schema, mayCreate, compress: url.compress === true })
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

/** Where the store is in the file system; undefined when it is not there. */
export function storePath(url: StoreUrl): string | undefined {
  return 'path' in url ? url.path : undefined
}

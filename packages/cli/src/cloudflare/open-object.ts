/** Presents a Durable Object as a store, a file store and a running server, so that commands need no other code. */
import { Readable } from 'node:stream'
import type { ControlClient } from '@joinery/server'
import { controlClient, type LogPart, type ObjectDescription } from '@joinery/server/internal'
import { DataError } from '@joinery/storage/archive'
import { isEmpty } from '@joinery/storage/internal'
import { type FileStore, type LogEntry, type Store, type StoreIdentity, unfinishedValue } from '@joinery/sync'
import { UsageError } from '../failure.ts'
import { Connection, type ConnectionOptions } from './connection.ts'
import { type ObjectUrl, URL_ADVICE } from './object-url.ts'

export interface OpenedObject {
  readonly store: Store
  readonly files: FileStore
  readonly hasFiles: boolean
  readonly documentBytesMax: number
}

export async function openObject(url: ObjectUrl, options: ConnectionOptions): Promise<OpenedObject> {
  const connection = new Connection(url, options)
  const { tenant, identity, ...settings } = await connection.call<ObjectDescription>('describe', [])
  if (tenant !== url.tenant)
    throw new UsageError(`the URL does not end with its tenant, ${JSON.stringify(tenant)}`, URL_ADVICE)
  return { store: remoteStore(connection, identity), files: objectFiles(url, options), ...settings }
}

/** Opens an object for reading. Throws if it is empty: every name has an object, so a typo would go unnoticed. */
export async function openUsedObject(url: ObjectUrl, options: ConnectionOptions = {}): Promise<OpenedObject> {
  const opened = await openObject(url, options)
  const { items: tenants } = await opened.store.tenants({ limit: 1 })
  if (tenants.length > 0 || !(await isEmpty(opened.store))) return opened
  throw new DataError('DATA_NOT_FOUND', `tenant ${JSON.stringify(url.tenant)} has no data`)
}

export function objectControl(
  url: ObjectUrl,
  options: ConnectionOptions = {},
): Pick<ControlClient, 'keys' | 'limits' | 'compact'> {
  const connection = new Connection(url, options)
  return controlClient(async (request) => {
    const answer = await connection.call('control', [request])
    return Readable.from([Buffer.from(`${JSON.stringify({ answer })}\n`)])
  })
}

function remoteStore(connection: Connection, identity: StoreIdentity): Store {
  return {
    identity,
    head: (key) => connection.call('head', [key]),
    snapshot: (key) => connection.call('snapshot', [key]),
    tombstone: (key) => connection.call('tombstone', [key]),
    receipt: (...args) => connection.call('receipt', args),
    value: (name) => connection.call('value', [name]),
    values: (prefix, onDamaged) => connection.call('values', [prefix], onDamaged),
    tenants: (options) => connection.call('tenants', [options], options.onDamaged),
    documents: (tenant, options) => connection.call('documents', [tenant, options], options.onDamaged),
    receipts: (tenant, options) => connection.call('receipts', [tenant, options], options.onDamaged),
    tenantLog: (tenant, options) => connection.call('tenantLog', [tenant, options], options.onDamaged),
    async log(key, { after, limit, onDamaged }) {
      const log: LogEntry[] = []
      for (;;) {
        const rest = { after: log.at(-1)?.version ?? after, limit: limit - log.length }
        const { entries, isCut } = await connection.call<LogPart>('log', [key, rest], onDamaged)
        log.push(...entries)
        if (!isCut) return log
      }
    },
    setValue: (name, value) =>
      name === unfinishedValue && value !== undefined
        ? connection.call('begin', [value])
        : connection.call('setValue', [name, value]),
    commit: (commit) => connection.call('commit', [commit]),
    compact: (...args) => connection.call('compact', args),
    importDocument: (...args) => connection.call('importDocument', args),
    importReceipts: (receipts) => connection.call('importReceipts', [receipts]),
    purgeReceipts: (nowMs) => connection.call('purgeReceipts', [nowMs]),
    close: async () => {},
  }
}

/** Returns the files of an object, which are empty if the Worker has no bucket. */
export function objectFiles(url: ObjectUrl, options: ConnectionOptions): FileStore {
  const connection = new Connection(url, options)
  return {
    read: (name) => connection.call('readPiece', [name]),
    write: (name, bytes) => connection.call('writePiece', [name, bytes]),
    remove: (names) => connection.call('removePieces', [names]),
    list: (folder) => connection.pieces(folder),
    close: async () => {},
  }
}

/** A client's store, which any number of pages open at once. `DESIGN.md` describes the format. */
import type { Commit, DocumentHead, DocumentKey, LogEntry, LogOptions, Store, StoredSnapshot } from '@joinery/sync'
import { damaged } from '../common/failure.ts'
import { checkCommit, checkCompaction, headAfterCommit, headAfterCompaction } from '../common/rules.ts'
import { type Database, openDatabase, type Stores } from './database.ts'
import { storeFailure } from './failure.ts'
import { answered } from './request.ts'
import { nameOf, type Row, readRow, writeRow } from './rows.ts'
import { ANSWER_MS_MAX } from './timeout.ts'

/** The part of `Store` that clients use. Values are listed in the browser's order, and positions equal versions. */
export type PageStore = Pick<
  Store,
  'identity' | 'lost' | 'close' | 'head' | 'log' | 'snapshot' | 'value' | 'values' | 'setValue' | 'commit' | 'compact'
>

/** Options for opening the store of a page. */
export interface PageStoreOptions {
  /** The name of the storage within the origin. Its database, `joinery-6:NAME`, is created when missing. */
  readonly name: string
  /** `answerMsMax` is how long the browser may leave a request unanswered. Default 10 s. */
  readonly limits?: { readonly answerMsMax?: number }
  /**
   * Asks the browser not to evict the data when space is low. Default `true`. Firefox prompts the user. To control when
   * the prompt appears, pass `false` and call `navigator.storage.persist()` yourself.
   */
  readonly persist?: boolean
  /** Compresses the snapshots that this page stores. Default `false`. */
  readonly compress?: boolean
  /** Overrides browser APIs. Defaults to the browser's globals. */
  readonly platform?: { readonly indexedDB?: IDBFactory | undefined; readonly storage?: StorageManager | undefined }
}

type CommitFields = readonly [after: number, attributes: readonly string[]]
type SnapshotFields = readonly [snapshot: Omit<StoredSnapshot, 'bytes'>, isCompressed: boolean]

const FORMAT = 6

export const pageDatabaseName = (name: string): string => `joinery-6:${name}`

/** Opens or creates the database `joinery-6:NAME`. Rejects with `STORE_FORMAT`, `STORE_FULL` or `STORE_IO`. */
export async function openPageStore(options: PageStoreOptions): Promise<PageStore> {
  const { name, limits, persist = true, compress = false, platform } = options
  try {
    const { indexedDB, storage } = { indexedDB: globalThis.indexedDB, storage: navigator.storage, ...platform }
    if (!indexedDB) throw new Error('IndexedDB is not available')
    const database = await openDatabase(indexedDB, pageDatabaseName(name), FORMAT, limits?.answerMsMax ?? ANSWER_MS_MAX)
    if (persist)
      storage?.persist?.().catch(() => {
        // The store also works without persistent storage.
      })
    return storeOver(database, compress)
  } catch (error) {
    throw storeFailure(error, `cannot open ${name}`)
  }
}

export function storeOver({ run, ...database }: Database, compress: boolean): PageStore {
  return {
    ...database,
    head: (key) => run('readonly', (stores) => readHead(stores, key)),
    log: (key, options) => run('readonly', (stores) => readLog(stores, key, options)),
    commit: (commit) => run('readwrite', (stores) => writeCommit(stores, commit)),
    async snapshot(key) {
      const [head, row] = await run('readonly', (stores) =>
        Promise.all([readHead(stores, key), answered<Row>(stores('log').get([nameOf(key), 0]))]),
      )
      if (!head?.snapshotVersion) return undefined
      const [snapshot, isCompressed] = readRow<SnapshotFields>('snapshot', key, row)
      const bytes = row[1][0]!
      return { ...snapshot, bytes: isCompressed ? await piped(bytes, new DecompressionStream('deflate')) : bytes }
    },
    async compact(key, snapshot, keepAfter) {
      const { bytes, ...fields } = snapshot
      const stored = compress ? await piped(bytes, new CompressionStream('deflate')) : bytes
      await run('readwrite', async (stores) => {
        const head = await readHead(stores, key)
        checkCompaction(head, snapshot)
        stores('log').delete(versions(key, 0, keepAfter))
        stores('log').put(writeRow(key, [fields, compress] satisfies SnapshotFields, [stored]), [nameOf(key), 0])
        stores('heads').put(writeRow(key, headAfterCompaction(head!, snapshot, keepAfter)), nameOf(key))
      })
    },
    value: (name) => run('readonly', (stores) => answered(stores('values').get(name))),
    values: (prefix) =>
      run('readonly', async (stores) => {
        // Clients quote the free parts of names, so no name continues a prefix with U+FFFF.
        const range = IDBKeyRange.bound(prefix, `${prefix}\uffff`)
        const values = stores('values')
        const [names, found] = await Promise.all([answered(values.getAllKeys(range)), answered(values.getAll(range))])
        return found.map((value, i) => ({ name: names[i] as string, value }))
      }),
    setValue: (name, value) =>
      run('readwrite', async (stores) => {
        if (value === undefined) stores('values').delete(name)
        else stores('values').put(value, name)
      }),
  }
}

function versions(key: DocumentKey, first: number, last = Infinity): IDBKeyRange {
  return IDBKeyRange.bound([nameOf(key), first], [nameOf(key), last])
}

async function readHead(stores: Stores, key: DocumentKey): Promise<DocumentHead | undefined> {
  const row = await answered<Row | undefined>(stores('heads').get(nameOf(key)))
  return row && readRow<DocumentHead>('head', key, row)
}

async function readLog(stores: Stores, key: DocumentKey, { after, limit }: LogOptions): Promise<LogEntry[]> {
  const head = await readHead(stores, key)
  if (!head) return []
  const first = Math.max(after, head.compactedVersion) + 1
  const count = Math.min(limit, head.version + 1 - first)
  if (count <= 0) return []
  const rows = await answered<Row[]>(stores('log').getAll(versions(key, first), count))
  const entries = rows.flatMap((row) => entriesOf(head, readRow('change', key, row), row[1]))
  const log = entries.filter(({ version }) => version >= first).slice(0, count)
  if (log.length < count || log.some(({ version }, i) => version !== first + i)) throw damaged('change', key)
  return log
}

async function writeCommit(stores: Stores, commit: Commit): Promise<LogEntry[]> {
  const { key, entries } = commit
  const before = await readHead(stores, key)
  checkCommit(before, commit)
  const head = headAfterCommit(before, commit)
  const fields: CommitFields = [commit.expectedVersion, entries.map(({ attributes }) => attributes)]
  const changes = entries.map(({ change }) => change)
  if (head.deleted) stores('log').delete(versions(key, 0))
  else if (entries.length > 0) stores('log').put(writeRow(key, fields, changes), [nameOf(key), head.version])
  stores('heads').put(writeRow(key, head), nameOf(key))
  return entriesOf(head, fields, changes)
}

function entriesOf({ key, incarnation }: DocumentHead, [after, attributes]: CommitFields, changes: Row[1]): LogEntry[] {
  return changes.map((change, i) => {
    const version = after + i + 1
    return { key, version, position: version, incarnation, change, attributes: attributes[i]! }
  })
}

async function piped(bytes: Uint8Array, through: GenericTransformStream): Promise<Uint8Array> {
  return new Uint8Array(await new Response(new Response(bytes as BodyInit).body!.pipeThrough(through)).arrayBuffer())
}

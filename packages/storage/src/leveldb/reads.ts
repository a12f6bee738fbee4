import { compareUtf8 } from '@joinery/core'
import type { DocumentHead, LogEntry } from '@joinery/sync'
import type { DocumentRange, Reads } from '../common/adapter.ts'
import { headChecksum, type Unchecked } from '../common/checksums.ts'
import type { Database } from './database.ts'
import * as keys from './keys.ts'
import { UNREADABLE } from './record-codec.ts'
import * as records from './records.ts'
import type { Check, TableGuard } from './table-guard.ts'

type Snapshot = ReturnType<Database['snapshot']>

export interface ReadContext {
  readonly database: Database
  readonly tables: TableGuard
  readonly limits: { readonly scanItemsMax: number; readonly scanBytesMax: number }
}

interface Scan extends keys.KeyRange {
  readonly limit?: number
  readonly snapshot?: Snapshot
}

/** How many blocks to verify before a scan, since damage can crash LevelDB. The rest are verified afterwards. */
const BLOCKS_AHEAD_MAX = 64

function get({ database, tables }: ReadContext, key: string, check: Check = tables.begin()): Uint8Array | undefined {
  check.key(key)
  return database.getSync(key)
}

/** Reads a value that the caller keeps in memory itself, and that could displace all others from the cache. */
function getUncached({ database, tables }: ReadContext, key: string): Uint8Array | undefined {
  tables.begin().key(key)
  return database.getSync(key, { fillCache: false })
}

/** Returns a consistent view of up to `limit` keys and values in a range. */
export async function scan(context: ReadContext, range: Scan): Promise<[string, Uint8Array][]> {
  const { gte, lt, limit = Infinity } = range
  const check = context.tables.begin()
  check.range(range, Math.min(limit + 1, BLOCKS_AHEAD_MAX))
  const found = await iterate(context, range)
  const last = found.length === limit ? found.at(-1)?.[0] : undefined
  check.range({ gte, lt: last === undefined ? lt : `${last}\0` })
  return found
}

async function iterate(
  { database, limits }: ReadContext,
  { limit = -1, ...range }: Scan,
): Promise<[string, Uint8Array][]> {
  const iterator = database.iterator({ ...range, limit, highWaterMarkBytes: limits.scanBytesMax })
  try {
    const found: [string, Uint8Array][] = []
    for (;;) {
      const some = await iterator.nextv(limits.scanItemsMax)
      for (const item of some) found.push(item)
      // Only an empty batch marks the end. A short one may just have reached the byte limit.
      if (some.length === 0) return found
    }
  } finally {
    await iterator.close()
  }
}

export const levelReads: Reads<ReadContext> = {
  async head(context, key) {
    const { database, tables } = context
    const check = tables.begin()
    const living = get(context, keys.headKey(key, false), check)
    if (living) return records.decodeHead(key, false, living)
    check.key(keys.headKey(key, true))
    // Read both keys from one snapshot, or a head that moves between live and deleted could be missed.
    const snapshot = database.snapshot()
    try {
      for (const deleted of [true, false]) {
        const bytes = database.getSync(keys.headKey(key, deleted), { snapshot })
        if (bytes) return records.decodeHead(key, deleted, bytes)
      }
      return undefined
    } finally {
      await snapshot.close()
    }
  },

  /** A head may be stale if the next log entry exists, or if its own last entry is unexpectedly missing. */
  async headAndSuspicion(context, key) {
    const head = await levelReads.head(context, key)
    if (head === undefined) return undefined
    const check = context.tables.begin()
    const has = (version: number) => get(context, keys.logKey(key, version), check) !== undefined
    const { version, compactedVersion } = head
    if (head.checksum !== headChecksum(head)) return { head, isSuspect: false }
    return { head, isSuspect: has(version + 1) || (compactedVersion < version && !has(version)) }
  },

  async log(context, key, { after, limit }) {
    const found = await scan(context, { ...keys.logAfter(key, after), limit })
    return found.map(([at, bytes]) => {
      const entry = records.decodeEntry(key, bytes)
      return storedAt(at === keys.logKey(key, entry.version), entry)
    })
  },

  async tenantLog(context, tenant, { after, limit }) {
    const { database } = context
    // Read the position index and the entries from one snapshot, or a compaction could delete an entry in between.
    const snapshot = database.snapshot()
    try {
      const found = await scan(context, { ...keys.arrivalsAfter(tenant, after), limit, snapshot })
      const arrivals = found.map(([, bytes]) => records.decodeArrival(bytes))
      const places = arrivals.map(({ id, version, isEnd }) =>
        isEnd ? keys.tombstoneKey({ tenant, id }) : keys.logKey({ tenant, id }, version),
      )
      const check = context.tables.begin()
      for (const place of places) check.key(place)
      const entries = await database.getMany(places, { snapshot })
      return entries.map((bytes, i) => {
        const entry = records.decodeEntry({ tenant, id: arrivals[i]!.id }, bytes)
        return storedAt(found[i]![0] === keys.arrivalKey(tenant, entry.position), entry)
      })
    } finally {
      await snapshot.close()
    }
  },

  snapshot(context, key) {
    const bytes = getUncached(context, keys.snapshotKey(key))
    return bytes && records.decodeSnapshot(bytes)
  },

  tombstone(context, key) {
    const bytes = get(context, keys.tombstoneKey(key))
    return bytes && records.decodeEntry(key, bytes)
  },

  async documents(context, tenant, range) {
    const snapshot = context.database.snapshot()
    try {
      const living = await heads(context, tenant, { ...range, deleted: false, snapshot })
      if (!range.deleted) return living
      const deleted = await heads(context, tenant, { ...range, snapshot })
      return [...living, ...deleted].sort((a, b) => compareUtf8(a.key.id, b.key.id)).slice(0, range.limit)
    } finally {
      await snapshot.close()
    }
  },

  /** Lists tenants by skip-scanning each key space (a few seeks per tenant), as no tenant list is stored. */
  async tenants(context, { after, limit }) {
    const snapshot = context.database.snapshot()
    const next = async (space: (typeof keys.tenantSpaces)[number], last: string | undefined) => {
      const [first] = await scan(context, { ...keys.tenantsAfter(space, last), limit: 1, snapshot })
      return first && keys.tenantOf(first[0])
    }
    try {
      const found: string[] = []
      const fronts = await Promise.all(keys.tenantSpaces.map((space) => next(space, after)))
      while (found.length < limit) {
        const names = fronts.filter((name) => name !== undefined)
        if (names.length === 0) break
        const first = names.reduce((least, name) => (compareUtf8(name, least) < 0 ? name : least))
        found.push(first)
        for (const [i, space] of keys.tenantSpaces.entries())
          if (fronts[i] === first) fronts[i] = await next(space, first)
      }
      return found
    } finally {
      await snapshot.close()
    }
  },

  async receipts(context, tenant, { after, limit }) {
    const found = await scan(context, { ...keys.receiptsAfter(tenant, after), limit })
    return found.map(([key, bytes]) => records.decodeReceipt(keys.namesOfReceipt(tenant, key), bytes))
  },

  receipt(context, key) {
    const bytes = get(context, keys.receiptKey(key))
    return bytes && records.decodeReceipt(key, bytes)
  },

  value(context, name) {
    const bytes = getUncached(context, keys.valueKey(name))
    return bytes && records.decodeValue(name, bytes)
  },

  async values(context, prefix) {
    const found = await scan(context, keys.withPrefix(keys.valueKey(prefix)))
    return found.map(([key, bytes]) => records.decodeValue(key.slice(1), bytes))
  },
}

/** Marks an entry as damaged if it is stored under the wrong key, even if its checksum is valid. */
function storedAt(isOwnKey: boolean, entry: Unchecked<LogEntry>): Unchecked<LogEntry> {
  return isOwnKey ? entry : { ...entry, checksum: UNREADABLE }
}

/** Lists either the live or the deleted heads of a tenant. */
async function heads(
  context: ReadContext,
  tenant: string,
  { prefix, after, deleted, limit, snapshot }: DocumentRange & { readonly snapshot: Snapshot },
): Promise<Unchecked<DocumentHead>[]> {
  const space = keys.headSpace(tenant, deleted)
  const range = keys.withPrefix(space + prefix)
  // Appending NUL gives the smallest string that sorts after an id.
  const gte = after !== undefined && compareUtf8(after, prefix) >= 0 ? `${space}${after}\0` : range.gte
  // The cursor is already past all ids with the prefix.
  if (compareUtf8(gte, range.lt) >= 0) return []
  const found = await scan(context, { gte, lt: range.lt, limit, snapshot })
  return found.map(([key, bytes]) => records.decodeHead({ tenant, id: key.slice(space.length) }, deleted, bytes))
}

/** Returns up to `limit` expiry keys of expired receipts. */
export async function readDueExpiries(context: ReadContext, nowMs: number, limit: number): Promise<string[]> {
  const found = await scan(context, { ...keys.expiriesUntil(nowMs), limit })
  return found.map(([expiry]) => expiry)
}

/** Converts changes and shard states to deltas. */
import { type Change, type ChangeHeader, openChange, replicaOf, type SchemaDoc } from '@joinery/core'
import { type PlainEffect, plainEffects } from '@joinery/core/plain'
import { CatalogError } from '../errors.ts'
import { type EntryKey, isKind, type Kind, membershipKey, metadataKey } from '../model/kinds.ts'
import { parseRow, type Row } from '../model/rows.ts'
import { type Shard, shardOf } from '../model/shards.ts'
import { tagOf } from '../model/tags.ts'
import { entriesOf } from '../model/writes.ts'
import type { FieldWrite, LwwDelta, OrSetDelta, StateDelta } from './delta.ts'

export interface RowEffect extends Row {
  readonly effect: PlainEffect
}

/** A decoded change to one shard. */
export interface CatalogChange {
  readonly shard: Shard
  readonly header: ChangeHeader
  readonly bytes: Uint8Array
  readonly effects: readonly RowEffect[]
}

/**
 * Decodes a change. Throws `CORE_DECODE_*` if it is malformed, and `CATALOG_DELTA_FOREIGN` if it does anything other
 * than write the entries of a single shard.
 */
export function readCatalogChange(bytes: Uint8Array): CatalogChange {
  const change = openChange(bytes)
  const effects = plainEffects(change).map(rowEffect)
  return { shard: shardOfAll(effects), header: change.header, bytes: change.bytes, effects }
}

function rowEffect(effect: PlainEffect): RowEffect {
  const { field: kind, key } = effect
  const row = isKind(kind) ? parseRow(kind, key) : undefined
  if (row === undefined) throw new CatalogError('CATALOG_DELTA_FOREIGN', 'a change must write only catalog entries')
  if (row.field === '' && effect.write !== undefined && effect.write.value !== null) {
    throw new CatalogError('CATALOG_DELTA_FOREIGN', 'an operation that adds an entry must not have a value')
  }
  return { ...row, effect }
}

function shardOfAll(effects: readonly RowEffect[]): Shard {
  const found = new Set(entriesIn(effects).map(shardOf))
  const [shard] = found
  if (shard === undefined || found.size > 1) {
    throw new CatalogError('CATALOG_DELTA_FOREIGN', 'a change must belong to exactly one catalog shard')
  }
  return shard
}

/** Returns the distinct entries that the effects touch. */
function entriesIn(effects: readonly RowEffect[]): EntryKey[] {
  return [...new Map(effects.map(({ kind, id }) => [membershipKey({ kind, id }), { kind, id }])).values()]
}

export function changeName(shard: Shard, { actor, first }: Pick<Change['header'], 'actor' | 'first'>): string {
  return `${shard}.${actor}.${first}`
}

/** Returns up to two deltas per entry in the change: one for its addition or removal, one for its metadata. */
export function deltasOf(change: CatalogChange): (OrSetDelta | LwwDelta)[] {
  const { shard, header, effects } = change
  const common = {
    change: changeName(shard, header),
    timestamp: header.timeMicros,
    node: replicaOf(header.actor),
    clock: clockOf(header),
    bytes: Buffer.from(change.bytes).toString('base64'),
  }
  return entriesIn(effects).flatMap((entry) => {
    const own = effects.filter(({ kind, id }) => kind === entry.kind && id === entry.id)
    const additions = own.filter(({ field }) => field === '')
    const fields = own.filter(({ field }) => field !== '')
    const deltas: (OrSetDelta | LwwDelta)[] = []
    if (additions.length > 0)
      deltas.push({ key: membershipKey(entry), type: 'orset', tags: tagsOf(additions), ...common })
    if (fields.length > 0) deltas.push({ key: metadataKey(entry), type: 'lww', ...fieldsOf(fields), ...common })
    return deltas
  })
}

function clockOf({ actor, first, length, deps }: ChangeHeader): Record<string, number> {
  const clock = [...deps.map((dep): [string, number] => [dep.actor, dep.counter]), [actor, first + length - 1]] as const
  return Object.fromEntries(clock.toSorted(([a], [b]) => (a < b ? -1 : 1)))
}

function tagsOf(additions: readonly RowEffect[]): OrSetDelta['tags'] {
  return {
    added: additions.flatMap(({ effect: { write } }) => (write === undefined ? [] : [tagOf(write.dot)])),
    removed: additions.flatMap(({ effect: { removed } }) => removed.map(tagOf)),
  }
}

function fieldsOf(rows: readonly RowEffect[]): Pick<LwwDelta, 'fields' | 'removed'> {
  const fields: [string, FieldWrite][] = []
  const removed: [string, string[]][] = []
  for (const { field, effect } of rows) {
    const { write } = effect
    if (write !== undefined) {
      const { value, timeMicros, replica, dot } = write
      fields.push([field, { value, timestamp: timeMicros, node: replica, tag: tagOf(dot) }])
    }
    if (effect.removed.length > 0) removed.push([field, effect.removed.map(tagOf)])
  }
  return { fields: Object.fromEntries(fields), removed: Object.fromEntries(removed) }
}

/** Encodes a whole shard as a single delta. */
export function stateOf(shard: Shard, doc: SchemaDoc): StateDelta {
  return {
    change: `${shard}.${doc.versionHash()}`,
    key: `catalog:${shard}`,
    type: 'state',
    clock: doc.version().toJSON(),
    entries: { snapshots: readKind(shard, doc, 'snapshots'), images: readKind(shard, doc, 'images') },
    bytes: Buffer.from(doc.snapshot()).toString('base64'),
  }
}

/** Throws `CATALOG_DELTA_FOREIGN` for anything that does not belong in the shard. */
function readKind(shard: Shard, doc: SchemaDoc, kind: Kind): StateDelta['entries'][Kind] {
  const map = entriesOf(doc, kind)
  const entries = new Map<string, [string, StateDelta['entries'][Kind][string][string]][]>()
  for (const key of map.keys()) {
    const row = parseRow(kind, key)
    const value = map.getLww(key)
    if (row === undefined || value === undefined || map.conflicts(key).length > 0 || shardOf(row) !== shard) {
      throw new CatalogError('CATALOG_DELTA_FOREIGN', 'a state delta must contain only entries of its own shard')
    }
    const fields = entries.get(row.id) ?? []
    entries.set(row.id, fields)
    if (row.field !== '') fields.push([row.field, value])
  }
  return Object.fromEntries([...entries].map(([id, fields]) => [id, Object.fromEntries(fields)]))
}

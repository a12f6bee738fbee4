/** Compares an inventory with the cluster, and applies the differences on request. */
import { type ClusterRecord, type Comparison, keyOfRecord, type RecordKey } from '@joinery/cluster'
import { UsageError } from '../../../failures/failure.ts'
import { sizedBatches } from '../../../records/batches.ts'
import type { HostApi } from '../../../remote/host-api.ts'
import { BATCH, compareBatch, kindOf, recordPages, writeBatch } from './requests.ts'
import { listOf } from './text.ts'

/** By default, a mirror removes at most this share of the records of a kind at once, and at most this many. */
const PRUNE_SHARE = 0.1
const PRUNE_MAX = 100

export interface MirrorOptions {
  readonly mirror: boolean
  readonly prune: boolean
  /** The most records of a kind that may be removed at once. */
  readonly pruneLimit?: number
}

/** Yields the comparison of each batch. With `mirror`, then writes the records that differ. */
export async function* comparisons(
  api: HostApi,
  records: readonly ClusterRecord[],
  mirror: boolean,
): AsyncIterable<Comparison> {
  for (const batch of sizedBatches(records, BATCH)) {
    const found = await compareBatch(api, batch)
    yield found
    const keys = new Set(found.differences.map(keyOfRecord))
    const outdated = batch.filter((record) => keys.has(keyOfRecord(record)))
    if (mirror && outdated.length > 0) await writeBatch(api, outdated)
  }
}

/**
 * Returns the records that only the cluster has, of the kinds in the file. Its own nodes are never extra.
 *
 * @param check receives those of each kind, with the number of the cluster's records of that kind.
 */
export async function extraRecords(
  api: HostApi,
  records: readonly RecordKey[],
  check?: (extra: readonly RecordKey[], total: number) => void,
): Promise<RecordKey[]> {
  const listed = new Set(records.map(keyOfRecord))
  const kinds = new Set(records.length === 0 ? (['vm'] as const) : records.map(kindOf))
  kinds.delete('node')
  const extra: RecordKey[] = []
  for (const kind of kinds) {
    const from = extra.length
    let total = 0
    for await (const page of recordPages(api, kind)) {
      total += page.length
      for (const { id } of page) if (!listed.has(keyOfRecord({ kind, id }))) extra.push({ kind, id })
    }
    check?.(extra.slice(from), total)
  }
  return extra
}

/** Removes the extra records and returns them. Throws, and removes nothing, if the file looks incomplete. */
export async function prune(api: HostApi, records: readonly RecordKey[], limit?: number): Promise<RecordKey[]> {
  if (records.length === 0) throw new UsageError('cannot prune with an empty file', 'Check the export.')
  const extra = await extraRecords(api, records, (some, total) => {
    const countMax = limit ?? Math.min(PRUNE_MAX, Math.ceil(total * PRUNE_SHARE))
    if (some.length <= countMax) return
    throw new UsageError(
      `${some.length} records would be removed out of ${total}, but the limit is ${countMax}: ${listOf(some)}`,
      'Nothing was changed. If the file is complete, raise --prune-limit.',
    )
  })
  for (const batch of sizedBatches(extra, BATCH)) await api.send('POST', '/v1/inventory/remove', { records: batch })
  return extra
}

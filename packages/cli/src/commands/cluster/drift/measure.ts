/** One round of a continuous comparison. */
import { stat } from 'node:fs/promises'
import { joinRecords, keyOfRecord, type RecordKey } from '@joinery/cluster'
import type { HostApi } from '../../../remote/host-api.ts'
import { readInventory, recordOf } from '../inventory/file.ts'
import { comparisons, extraRecords, type MirrorOptions, prune } from '../inventory/mirror.ts'
import { examplesOf } from '../inventory/text.ts'

type Kind = 'missing' | 'changed' | 'extra'

export interface Drift {
  /** The number of records in the file. */
  readonly records: number
  readonly modifiedMs: number
  /** The number of records that were only in the file, had other values, or were only in the cluster. */
  readonly counts: Readonly<Record<Kind, number>>
  /** The first few ids of each kind. */
  readonly examples: Readonly<Record<Kind, readonly string[]>>
  /** The first few ids that occur more than once in the file. */
  readonly duplicates: readonly string[]
}

/** Counts the drift before mirroring. */
export async function measureDrift(api: HostApi, file: string, options: MirrorOptions): Promise<Drift> {
  const { mtimeMs } = await stat(file)
  const { lines, duplicates } = await readInventory(file)
  const records = joinRecords(Array.from(lines, recordOf))
  const removed = options.prune ? await prune(api, records, options.pruneLimit) : undefined
  const [missing, changed] = [new Map<string, RecordKey>(), new Map<string, RecordKey>()]
  for await (const { differences } of comparisons(api, records, options.mirror)) {
    for (const each of differences) (each.field === undefined ? missing : changed).set(keyOfRecord(each), each)
  }
  const extra = removed ?? (await extraRecords(api, records))
  return {
    records: records.length,
    modifiedMs: mtimeMs,
    counts: { missing: missing.size, changed: changed.size, extra: extra.length },
    examples: {
      missing: examplesOf(missing.values()),
      changed: examplesOf(changed.values()),
      extra: examplesOf(extra),
    },
    duplicates: examplesOf(duplicates),
  }
}

/** One round of a continuous comparison. */
import { stat } from 'node:fs/promises'
import type { HostApi } from '../../host-api.ts'
import { comparisons, EXAMPLES_MAX, extraIds, readInventory } from '../inventory.ts'

type Kind = 'missing' | 'changed' | 'extra'

export interface Drift {
  /** The number of machines in the file. */
  readonly records: number
  readonly modifiedMs: number
  /** The number of machines that were only in the file, had other values, or were only in the cluster. */
  readonly counts: Readonly<Record<Kind, number>>
  /** The first few ids of each kind. */
  readonly examples: Readonly<Record<Kind, readonly string[]>>
  /** The first few ids that occur more than once in the file. */
  readonly duplicates: readonly string[]
}

/** Counts the drift before mirroring. Never removes extra machines, because the file may be incomplete. */
export async function measureDrift(api: HostApi, file: string, mirror: boolean): Promise<Drift> {
  const { mtimeMs } = await stat(file)
  const { records, duplicates } = await readInventory(file)
  const [missing, changed] = [new Set<string>(), new Set<string>()]
  for await (const { differences } of comparisons(api, records, mirror)) {
    for (const { id, field } of differences) (field === undefined ? missing : changed).add(id)
  }
  const extra = await extraIds(api, records)
  const first = (ids: Iterable<string>): string[] => [...ids].slice(0, EXAMPLES_MAX)
  return {
    records: records.length,
    modifiedMs: mtimeMs,
    counts: { missing: missing.size, changed: changed.size, extra: extra.length },
    examples: { missing: first(missing), changed: first(changed), extra: first(extra) },
    duplicates: first(duplicates),
  }
}

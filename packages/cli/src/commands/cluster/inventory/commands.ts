/** `joinery cluster export|import|compare`. */
import { type ClusterStats, type Credits, joinRecords, keyOfRecord, type RecordKey } from '@joinery/cluster'
import type { RosterStatus } from '@joinery/node'
import { UsageError } from '../../../failures/failure.ts'
import type { Environment } from '../../../process/environment.ts'
import { type Output, printLine } from '../../../process/output.ts'
import { printable } from '../../../process/printable.ts'
import { writeBatches } from '../../../records/batches.ts'
import type { FileRecord } from '../../../records/record.ts'
import { type HostApi, type HostTarget, hostApi, type QueryOptions } from '../../../remote/host-api.ts'
import { readInventory, recordOf } from './file.ts'
import { comparisons, extraRecords, type MirrorOptions, prune } from './mirror.ts'
import { BATCH, kindOf, recordPages, writeBatch } from './requests.ts'
import { DUPLICATES, differenceLine, labelOf, listOf, pluralOf } from './text.ts'

export async function exportInventory(target: HostTarget, { stdout, stderr }: Environment): Promise<void> {
  // Whoever loads the export removes what it does not list.
  const api = hostApi(target, { mustBeCurrent: true })
  await requireContent(api)
  for (const kind of ['node', 'resource', 'counter', 'vm'] as const) {
    for await (const page of recordPages(api, kind)) {
      for (const record of page) printLine(stdout, record)
      await stdout.drained()
    }
  }
  const { credits } = await api.get<{ credits: Credits[] }>('/v1/credits')
  const left = credits.filter(({ available }) => available > 0).map(({ resource }) => ({ id: resource }))
  warn(stderr, 'credits are not exported, because both clusters could spend them', left)
}

/** The first node of a cluster cannot tell that it has lost its disk, until another node contacts it. */
async function requireContent(api: HostApi): Promise<void> {
  if ((await api.get<RosterStatus>('/v1/roster')).state !== 'standalone') return
  const { vms, resources, counters } = (await api.get<ClusterStats>('/v1/stats')).cluster
  const { credits } = await api.get<{ credits: Credits[] }>('/v1/credits')
  if (vms + resources + counters + credits.length > 0) return
  throw new UsageError(
    'the node has no peers and no data to export',
    'If it belongs to a cluster, start it with --join.',
  )
}

export async function importInventory(
  file: string,
  target: QueryOptions & { readonly missing: boolean },
  environment: Environment,
): Promise<void> {
  const { stdout, stderr } = environment
  const api = hostApi(target)
  const written = new Map<string, RecordKey>()
  const { lines, count, duplicates } = await readInventory(file)
  warn(stderr, DUPLICATES, duplicates)
  const missing = target.missing ? await missingLines(api, [...lines]) : undefined
  const write = (batch: readonly FileRecord[]): Promise<void> => {
    const records = batch.map(recordOf)
    for (const record of records) written.set(keyOfRecord(record), { kind: kindOf(record), id: record.id })
    return writeBatch(api, records)
  }
  await writeBatches(missing ?? lines, { limits: BATCH, total: missing?.length ?? count, write }, environment)
  const { size } = written
  printLine(stdout, target.json ? { written: size } : `${size} ${pluralOf([...written.values()])} written`)
}

async function missingLines(api: HostApi, lines: readonly FileRecord[]): Promise<FileRecord[]> {
  const keys = new Set<string>()
  for await (const { differences } of comparisons(api, joinRecords(lines.map(recordOf)), false)) {
    for (const each of differences) if (each.field === undefined) keys.add(keyOfRecord(each))
  }
  return lines.filter((line) => keys.has(keyOfRecord(recordOf(line))))
}

/** Compares an inventory file with the cluster. Returns exit status 1 if they differ and `mirror` is off. */
export async function compareInventory(
  file: string,
  { mirror, prune: isPruned, pruneLimit, json, ...target }: QueryOptions & MirrorOptions,
  { stdout, stderr }: Environment,
): Promise<number> {
  const api = hostApi(target)
  const print = (item: object, text: string) => printLine(stdout, json ? item : printable(text))
  const { lines, duplicates } = await readInventory(file)
  const records = joinRecords(Array.from(lines, recordOf))
  warn(stderr, DUPLICATES, duplicates)
  const removed = isPruned ? await prune(api, records, pruneLimit) : []
  for (const key of removed) print({ ...key, removed: true }, `${labelOf(key)}  was removed`)
  let same = 0
  let different = removed.length
  for await (const found of comparisons(api, records, mirror)) {
    same += found.same
    different += found.differences.length
    for (const each of found.differences) print(each, differenceLine(each))
  }
  const extra = isPruned ? [] : await extraRecords(api, records)
  for (const key of extra) print({ ...key, extra: true }, `${labelOf(key)}  is missing from the file`)
  const left = extra.length > 0 ? `, ${extra.length} left` : ''
  const counts = mirror ? `${different} differences mirrored${left}` : `${different + extra.length} differences`
  if (!json) printLine(stdout, `${same} ${pluralOf(records)} are the same, ${counts}`)
  return different + extra.length > 0 && !mirror ? 1 : 0
}

function warn(stderr: Output, problem: string, keys: readonly RecordKey[]): void {
  if (keys.length > 0) printLine(stderr, printable(`Warning: ${problem}: ${listOf(keys)}`))
}

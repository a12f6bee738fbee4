/** `joinery cluster import|compare`: imports another system's VM inventory, or compares it with the cluster. */

import { type Comparison, checkRecord, type InventoryRecord, joinRecords, vmNumbers, vmTexts } from '@joinery/cluster'
import { batches } from '@joinery/core/internal'
import type { Environment } from '../environment.ts'
import { type HostApi, hostApi, type QueryOptions } from '../host-api.ts'
import { type Output, printLine } from '../output.ts'
import { printable } from '../printable.ts'
import { type FileRecord, type RecordShape, refuseLine } from '../records/record.ts'
import { readRecords } from '../records/record-file.ts'
import { type WriteJob, writeRecords } from '../records/write-records.ts'
import { vmPages } from './ask.ts'

/** The number of records in one request. */
const BATCH = 500
/** The number of ids that a warning or log line lists. */
export const EXAMPLES_MAX = 20

export const DUPLICATES = 'records with the same id are merged, and later values win'

const shape: RecordShape = {
  key: 'id',
  example: '{"id":"vm-1","status":"running"}',
  table: { numbers: vmNumbers, texts: [...vmTexts, 'tags'], othersAreMetadata: false, areCellsExact: false },
}

/** The cast is safe because `inventoryOf` has validated the record. */
function vmOf({ fields }: FileRecord): InventoryRecord {
  return fields as unknown as InventoryRecord
}

/** Reads inventory records from a file. Throws a `UsageError` if a node would reject any of them. */
async function inventoryOf(file: string): Promise<Iterable<FileRecord>> {
  const records = await readRecords(file, shape)
  for (const record of records) {
    try {
      checkRecord(vmOf(record))
    } catch (error) {
      refuseLine(
        record.line,
        (error as Error).message,
        'Nothing was written. Correct the file and run the command again.',
      )
    }
  }
  return records
}

export async function importInventory(
  file: string,
  target: QueryOptions,
  { stdout, stderr }: Environment,
): Promise<void> {
  const api = hostApi(target)
  const ids = new Set<string>()
  const records = await inventoryOf(file)
  warn(stderr, DUPLICATES, duplicateIds(records))
  const jobs = function* (): Generator<WriteJob[]> {
    for (const batch of batches(records, BATCH)) {
      const vms = batch.map(vmOf)
      const write = async (): Promise<void> => {
        await api.send('POST', '/v1/vms', { vms })
        for (const { id } of vms) ids.add(id)
      }
      yield [{ records: batch, write }]
    }
  }
  await writeRecords(jobs())
  printLine(stdout, target.json ? { written: ids.size } : `${ids.size} virtual machines written`)
}

/** Returns one record for each id in the file, and the ids that occur more than once. */
export async function readInventory(file: string): Promise<{ records: InventoryRecord[]; duplicates: string[] }> {
  const all = [...(await inventoryOf(file))]
  return { records: joinRecords(all.map(vmOf)), duplicates: duplicateIds(all) }
}

function duplicateIds(records: Iterable<FileRecord>): string[] {
  const [seen, duplicates] = [new Set<string>(), new Set<string>()]
  for (const record of records) {
    const { id } = vmOf(record)
    if (seen.has(id)) duplicates.add(id)
    seen.add(id)
  }
  return [...duplicates]
}

/** Returns the ids of the machines that are only in the cluster. */
export async function extraIds(api: HostApi, records: readonly InventoryRecord[]): Promise<string[]> {
  const listed = new Set(records.map(({ id }) => id))
  const extra: string[] = []
  for await (const vms of vmPages(api)) for (const { id } of vms) if (!listed.has(id)) extra.push(id)
  return extra
}

/** Yields the comparison of each batch. With `mirror`, then writes the records that differ. */
export async function* comparisons(
  api: HostApi,
  records: readonly InventoryRecord[],
  mirror: boolean,
): AsyncIterable<Comparison> {
  for (const vms of batches(records, BATCH)) {
    const found = await api.send<Comparison>('POST', '/v1/inventory/compare', { vms })
    yield found
    const ids = new Set(found.differences.map(({ id }) => id))
    const outdated = vms.filter(({ id }) => ids.has(id))
    if (mirror && outdated.length > 0) await api.send('POST', '/v1/vms', { vms: outdated })
  }
}

/** Compares an inventory file with the cluster. Returns exit status 1 if they differ and `mirror` is off. */
export async function compareInventory(
  file: string,
  { mirror, json, ...target }: QueryOptions & { readonly mirror: boolean },
  { stdout, stderr }: Environment,
): Promise<number> {
  const api = hostApi(target)
  const { records, duplicates } = await readInventory(file)
  warn(stderr, DUPLICATES, duplicates)
  let same = 0
  let different = 0
  for await (const found of comparisons(api, records, mirror)) {
    same += found.same
    different += found.differences.length
    for (const each of found.differences) printLine(stdout, json ? each : printable(differenceLine(each)))
  }
  const text = `${same} virtual machines are the same, ${different} differences${mirror ? ' mirrored' : ''}`
  if (!json) printLine(stdout, text)
  await warnOfExtra(api, records, stderr)
  return different > 0 && !mirror ? 1 : 0
}

/** Does not throw, because extra machines have no effect on the exit status. */
async function warnOfExtra(api: HostApi, records: readonly InventoryRecord[], stderr: Output): Promise<void> {
  try {
    warn(stderr, 'the cluster has virtual machines that are not in the file', await extraIds(api, records))
  } catch (error) {
    printLine(stderr, printable(`Warning: cannot check for extra virtual machines: ${(error as Error).message}`))
  }
}

function warn(stderr: Output, problem: string, ids: readonly string[]): void {
  if (ids.length === 0) return
  const more = ids.length > EXAMPLES_MAX ? ` and ${ids.length - EXAMPLES_MAX} more` : ''
  printLine(stderr, printable(`Warning: ${problem}: ${ids.slice(0, EXAMPLES_MAX).join(', ')}${more}`))
}

function differenceLine({ id, field, theirs, ours }: Comparison['differences'][number]): string {
  if (field === undefined) return `${id}  is missing from the cluster`
  const shown = (value: unknown): string => JSON.stringify(value) ?? 'nothing'
  return `${id}  ${field}: ${shown(theirs)} in the file, ${shown(ours)} in the cluster`
}

/** `joinery cluster import|compare`: imports another system's VM inventory, or compares it with the cluster. */

import { type Comparison, checkRecord, type InventoryRecord, joinRecords, vmNumbers, vmTexts } from '@joinery/cluster'
import { batches } from '@joinery/core/internal'
import type { Environment } from '../environment.ts'
import { type HostApi, hostApi, type QueryOptions } from '../host-api.ts'
import { printLine } from '../output.ts'
import { printable } from '../printable.ts'
import { type FileRecord, type RecordShape, refuseLine } from '../records/record.ts'
import { readRecords } from '../records/record-file.ts'
import { type WriteJob, writeRecords } from '../records/write-records.ts'

/** The number of records in one request. */
const BATCH = 500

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

export async function importInventory(file: string, target: QueryOptions, { stdout }: Environment): Promise<void> {
  const api = hostApi(target)
  const ids = new Set<string>()
  const records = await inventoryOf(file)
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

/** Returns one record for each id in the file. */
export async function readInventory(file: string): Promise<InventoryRecord[]> {
  return joinRecords(Array.from(await inventoryOf(file), vmOf))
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
  { stdout }: Environment,
): Promise<number> {
  const api = hostApi(target)
  let same = 0
  let different = 0
  for await (const found of comparisons(api, await readInventory(file), mirror)) {
    same += found.same
    different += found.differences.length
    for (const each of found.differences) printLine(stdout, json ? each : printable(differenceLine(each)))
  }
  const text = `${same} virtual machines are the same, ${different} differences${mirror ? ' mirrored' : ''}`
  if (!json) printLine(stdout, text)
  return different > 0 && !mirror ? 1 : 0
}

function differenceLine({ id, field, theirs, ours }: Comparison['differences'][number]): string {
  if (field === undefined) return `${id}  is missing from the cluster`
  const shown = (value: unknown): string => JSON.stringify(value) ?? 'nothing'
  return `${id}  ${field}: ${shown(theirs)} in the file, ${shown(ours)} in the cluster`
}

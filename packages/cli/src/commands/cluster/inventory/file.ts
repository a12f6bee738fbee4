/** Reads and validates an inventory file. */
import { type ClusterRecord, checkRecord, keyOfRecord, vmNumbers, vmTexts } from '@joinery/cluster'
import { type FileRecord, type RecordShape, refuseLine } from '../../../records/record.ts'
import { readRecords } from '../../../records/record-file.ts'

const shape: RecordShape = {
  key: 'id',
  example: '{"id":"vm-1","status":"running"}',
  table: {
    numbers: [...vmNumbers, 'value'],
    texts: [...vmTexts, 'tags', 'nodeId', 'region', 'createdAt', 'updatedAt', 'kind', 'endpoint', 'complete'],
    othersAreMetadata: false,
    areCellsExact: false,
  },
}

export interface InventoryFile {
  readonly lines: Iterable<FileRecord>
  /** The number of lines. */
  readonly count: number
  /** One record for each id that occurs more than once. */
  readonly duplicates: readonly ClusterRecord[]
}

/** The cast is safe because `readInventory` has validated the record. */
export const recordOf = ({ fields }: FileRecord): ClusterRecord => fields as unknown as ClusterRecord

/** Throws a `UsageError` if a node would reject any of the records. */
export async function readInventory(file: string): Promise<InventoryFile> {
  const lines = await readRecords(file, shape)
  const [seen, duplicates] = [new Set<string>(), new Map<string, ClusterRecord>()]
  let count = 0
  for (const line of lines) {
    count += 1
    const record = recordOf(line)
    try {
      checkRecord(record)
    } catch (error) {
      refuseLine(
        line.line,
        (error as Error).message,
        'Nothing was written. Correct the file and run the command again.',
      )
    }
    const key = keyOfRecord(record)
    if (seen.has(key)) duplicates.set(key, record)
    seen.add(key)
  }
  return { lines, count, duplicates: [...duplicates.values()] }
}

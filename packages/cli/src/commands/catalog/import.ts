/** `joinery catalog import`: imports entries from a file. */
import { catalogLimits, checkId, checkMetadata, isKind, type Kind, kinds, shardOf } from '@joinery/catalog'
import { batches, isObject } from '@joinery/core/internal'
import { choice } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'
import { type BatchLimits, splitFields, writeBatches } from '../../records/batches.ts'
import { type Fields, type FileRecord, type RecordShape, refuseLine } from '../../records/record.ts'
import { readRecords } from '../../records/record-file.ts'
import { hostApi, type QueryOptions } from '../../remote/host-api.ts'

/** The records that are ordered by shard together. A request is faster the fewer shards it spans. */
const BATCH: BatchLimits = { count: 10 * catalogLimits.batchMax, bytes: 4_194_304 }
const WRITE: BatchLimits = { count: catalogLimits.fieldsMax, bytes: catalogLimits.metadataBytesMax }

const shape: RecordShape = {
  key: 'id',
  example: '{"type":"snapshots","id":"snap1","metadata":{"size":42}}',
  table: { numbers: [], texts: ['type'], othersAreMetadata: true, areCellsExact: false },
}

export interface ImportOptions extends QueryOptions {
  readonly file: string
  /** The default type for entries that do not specify one. */
  readonly type: string | undefined
}

/** Imports entries from a file. Validates all of them before adding any. */
export async function importEntries({ file, type, ...target }: ImportOptions, environment: Environment): Promise<void> {
  if (type !== undefined) choice('--type', type, kinds)
  const records = await readRecords(file, shape)
  const names = new Set<string>()
  let total = 0
  for (const record of records) {
    check(record, type)
    names.add(`${record.fields.type ?? type}/${record.fields.id}`)
    total += 1
  }
  const api = hostApi(target)
  const write = async (batch: readonly FileRecord[]): Promise<void> => {
    const all = batch.flatMap(({ fields }) => {
      const entry = { op: 'add', type: (fields.type ?? type) as Kind, id: fields.id as string }
      return partsOf(fields).map((metadata) => ({ ...entry, metadata }))
    })
    const byShard = Map.groupBy(all, ({ type: kind, id }) => shardOf({ kind, id }))
    for (const writes of batches([...byShard.values()].flat(), catalogLimits.batchMax)) {
      await api.send('POST', '/catalog/batch', { writes })
    }
  }
  await writeBatches(records, { limits: BATCH, total, write }, environment)
  printLine(environment.stdout, target.json ? { written: names.size } : `${names.size} entries written`)
}

/** Returns the metadata of each write. An entry can have collected more fields than one write may have. */
function partsOf({ metadata = {} }: Fields): readonly unknown[] {
  return isObject(metadata) ? splitFields(metadata, WRITE) : [metadata]
}

function check({ fields, line }: FileRecord, typeOfAll: string | undefined): void {
  const { type = typeOfAll, id, metadata: _metadata, ...others } = fields
  const advice = `Nothing was written. Expected an entry such as ${shape.example}.`
  if (typeof type !== 'string' || !isKind(type)) {
    const what = type === undefined ? '"type" is missing' : `unknown entry type ${JSON.stringify(type)}`
    refuseLine(line, what, `Nothing was written. Use ${kinds.join(' or ')}, or pass --type for all entries.`)
  }
  const [other] = Object.keys(others)
  if (other !== undefined) refuseLine(line, `field ${JSON.stringify(other)} must be inside "metadata"`, advice)
  try {
    checkId(id as string, catalogLimits)
    for (const part of partsOf(fields)) checkMetadata(part, catalogLimits)
  } catch (error) {
    refuseLine(line, (error as Error).message, advice)
  }
}

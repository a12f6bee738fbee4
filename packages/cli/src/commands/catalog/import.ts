/** `joinery catalog import`: imports entries from a file. */
import { catalogLimits, checkId, checkMetadata, isKind, kinds } from '@joinery/catalog'
import type { JsonValue } from '@joinery/core'
import { choice } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'
import { type FileRecord, type RecordShape, refuseLine } from '../../records/record.ts'
import { readRecords } from '../../records/record-file.ts'
import { concurrentGroups, writeRecords } from '../../records/write-records.ts'
import { hostApi, type QueryOptions } from '../../remote/host-api.ts'

const WRITES_AT_ONCE = 64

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
export async function importEntries({ file, type, ...target }: ImportOptions, { stdout }: Environment): Promise<void> {
  if (type !== undefined) choice('--type', type, kinds)
  const records = await readRecords(file, shape)
  for (const record of records) check(record, type)
  const api = hostApi(target)
  const names = new Set<string>()
  const pathOf = ({ fields }: FileRecord): string =>
    `/${fields.type ?? type}/add/${encodeURIComponent(String(fields.id))}`
  const groups = function* () {
    for (const group of concurrentGroups(records, pathOf, WRITES_AT_ONCE)) {
      for (const record of group) names.add(pathOf(record))
      yield group.map((record) => ({
        records: [record],
        write: () => api.send('POST', pathOf(record), (record.fields.metadata ?? {}) as object),
      }))
    }
  }
  await writeRecords(groups())
  printLine(stdout, target.json ? { written: names.size } : `${names.size} entries written`)
}

function check({ fields, line }: FileRecord, typeOfAll: string | undefined): void {
  const { type = typeOfAll, id, metadata = {}, ...others } = fields
  const advice = `Nothing was written. Expected an entry such as ${shape.example}.`
  if (typeof type !== 'string' || !isKind(type)) {
    const what = type === undefined ? '"type" is missing' : `unknown entry type ${JSON.stringify(type)}`
    refuseLine(line, what, `Nothing was written. Use ${kinds.join(' or ')}, or pass --type for all entries.`)
  }
  const [other] = Object.keys(others)
  if (other !== undefined) refuseLine(line, `field ${JSON.stringify(other)} must be inside "metadata"`, advice)
  try {
    checkId(id as string, catalogLimits)
    checkMetadata(metadata as JsonValue, catalogLimits)
  } catch (error) {
    refuseLine(line, (error as Error).message, advice)
  }
}

/** `joinery nats-kv import`: writes the records from a file to a bucket. */
import type { JsonValue } from '@joinery/core'
import { type BucketWrite, openBucket, withConnection } from '@joinery/nats-kv'
import type { NatsConnection } from '@nats-io/transport-node'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'
import { progress } from '../../process/progress.ts'
import { type FileRecord, type RecordShape, refuseLine } from '../../records/record.ts'
import { readRecords } from '../../records/record-file.ts'
import { concurrentGroups, writeRecords } from '../../records/write-records.ts'
import type { BucketOptions } from './ask.ts'
import { isKey } from './bucket.ts'

const WRITES_AT_ONCE = 256

const shape: RecordShape = {
  key: 'key',
  example: '{"key":"a","value":"1"} (a null value deletes the key)',
  table: { numbers: [], texts: ['value', 'encoding'], othersAreMetadata: false, areCellsExact: true },
}

/** Converts a record that `check` has already validated into a write. */
function writeOf({ fields }: FileRecord): BucketWrite {
  const { key, value, encoding } = fields as unknown as BucketWrite & { readonly encoding?: string }
  return { key, value: encoding === BASE64 && value !== null ? Buffer.from(value as string, BASE64) : value }
}

/** The encoding in which `joinery nats-kv get --json` prints binary values. */
const BASE64 = 'base64'

function isEncoded(value: JsonValue | undefined): boolean {
  return typeof value === 'string' && Buffer.from(value, BASE64).toString(BASE64) === value
}

/** Throws a `UsageError` for a record that cannot be written. */
function check({ fields: { key, value, encoding }, line }: FileRecord): void {
  const advice = `Nothing was written. Expected a record such as ${shape.example}.`
  if (!isKey(key)) {
    refuseLine(
      line,
      `${JSON.stringify(key)} is not a valid key: use dot-separated segments of letters, digits and -/_=`,
      advice,
    )
  }
  if (typeof value !== 'string' && value !== null) refuseLine(line, '"value" must be a string or null', advice)
  if (encoding === undefined || encoding === '') return
  if (encoding !== BASE64)
    refuseLine(line, `unsupported encoding ${JSON.stringify(encoding)}`, `Use ${BASE64}, or omit "encoding".`)
  if (value !== null && !isEncoded(value)) refuseLine(line, `the value is not valid ${BASE64}`, advice)
}

async function valueBytesMax(
  { info }: NatsConnection,
  bucket: Awaited<ReturnType<typeof openBucket>>,
): Promise<number> {
  const { maxValueSize } = await bucket.status()
  const payloadMax = info?.max_payload ?? Number.POSITIVE_INFINITY
  return maxValueSize > 0 ? Math.min(maxValueSize, payloadMax) : payloadMax
}

function checkSizes(records: Iterable<FileRecord>, bytesMax: number): void {
  for (const record of records) {
    const bytes = Buffer.byteLength(writeOf(record).value ?? '')
    if (bytes <= bytesMax) continue
    const advice = 'Nothing was written. Remove the record, or raise the size limits of the server and the bucket.'
    refuseLine(record.line, `the value is ${bytes} bytes; the limit is ${bytesMax}`, advice)
  }
}

/** Imports a file's records into a bucket. Validates the whole file before writing anything. */
export async function importFile(options: BucketOptions, file: string, environment: Environment): Promise<void> {
  const records = await readRecords(file, shape)
  let count = 0
  for (const record of records) {
    check(record)
    count += 1
  }
  await withConnection(options.connection, async (site) => {
    const bucket = await openBucket(site, options.bucket)
    checkSizes(records, await valueBytesMax(site, bucket))
    const write = ({ key, value }: BucketWrite): Promise<unknown> =>
      value === null ? bucket.delete(key) : bucket.put(key, value)
    const shown = progress(environment)
    const groups = function* () {
      let done = 0
      for (const group of concurrentGroups(records, (record) => writeOf(record).key, WRITES_AT_ONCE)) {
        yield group.map((record) => ({ records: [record], write: () => write(writeOf(record)) }))
        done += group.length
        shown.update('importing', done, count, 'records')
      }
    }
    await writeRecords(groups()).finally(shown.end)
  })
  printLine(environment.stdout, options.json ? { written: count } : `${count} written`)
}

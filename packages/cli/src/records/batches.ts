/** Divides records, and the metadata of large ones, into what one request can carry, and writes them in turn. */
import type { Environment } from '../process/environment.ts'
import { progress } from '../process/progress.ts'
import type { Fields, FileRecord } from './record.ts'
import { writeRecords } from './write-records.ts'

export interface BatchLimits {
  readonly count: number
  /** The size of the items as JSON. An item that exceeds it is alone in its batch. */
  readonly bytes: number
}

export const jsonBytes = (value: unknown): number => Buffer.byteLength(JSON.stringify(value))

export function* sizedBatches<T>(items: Iterable<T>, { count, bytes }: BatchLimits): Generator<T[]> {
  let batch: T[] = []
  let size = 0
  for (const item of items) {
    const added = jsonBytes(item)
    if (batch.length === count || (batch.length > 0 && size + added > bytes)) {
      yield batch
      batch = []
      size = 0
    }
    batch.push(item)
    size += added
  }
  if (batch.length > 0) yield batch
}

/** Returns at least one part. */
export function splitFields(fields: Fields, limits: BatchLimits): Fields[] {
  if (Object.keys(fields).length <= limits.count && jsonBytes(fields) <= limits.bytes) return [fields]
  return Array.from(sizedBatches(Object.entries(fields), limits), Object.fromEntries)
}

interface BatchWrites {
  readonly limits: BatchLimits
  /** The number of records. */
  readonly total: number
  readonly write: (batch: readonly FileRecord[]) => Promise<unknown>
}

/** Shows the progress if there are several batches. Throws the errors of `writeRecords`. */
export async function writeBatches(
  records: Iterable<FileRecord>,
  { limits, total, write }: BatchWrites,
  environment: Environment,
): Promise<void> {
  const shown = progress(environment)
  const jobs = function* () {
    let done = 0
    for (const batch of sizedBatches(records, limits)) {
      const update = () => batch.length < total && shown.update('writing', done, total, 'records')
      update()
      yield [{ records: batch, write: () => write(batch) }]
      done += batch.length
      if (done === total) update()
    }
  }
  await writeRecords(jobs()).finally(shown.end)
}

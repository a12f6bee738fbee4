/** Writes a file's records concurrently. On failure, the error reports exactly which records were written. */
import { type Failure, UsageError } from '../failures/failure.ts'
import type { FileRecord } from './record.ts'

/** A batch of records that is written atomically. */
interface WriteJob {
  readonly records: readonly FileRecord[]
  readonly write: () => Promise<unknown>
}

/** A failed write. Exits with 1 rather than the usage status 2, because a retry may succeed. */
class StoppedError extends UsageError {
  override get failure(): Failure {
    return { ...super.failure, exitCode: 1 }
  }
}

/** Runs the groups sequentially, and the jobs within each group concurrently. */
export async function writeRecords(groups: Iterable<readonly WriteJob[]>): Promise<void> {
  let written = 0
  for (const jobs of groups) {
    const results = await Promise.allSettled(jobs.map(({ write }) => write()))
    const failed = jobs.filter((_, i) => results[i]?.status === 'rejected').flatMap(({ records }) => records)
    written += jobs.reduce((sum, { records }) => sum + records.length, 0) - failed.length
    const failure = results.find((result) => result.status === 'rejected')
    if (failure === undefined) continue
    const last = jobs.at(-1)?.records.at(-1)?.line ?? 0
    throw stopped(failure.reason, { written, failed, last })
  }
}

interface Outcome {
  readonly written: number
  readonly failed: readonly FileRecord[]
  /** The line number of the last record for which a write was attempted. */
  readonly last: number
}

function stopped(cause: unknown, { written, failed, last }: Outcome): Error {
  const { message, advice = '' } = cause as { readonly message: string; readonly advice?: string }
  const lines = ranges(failed.map(({ line }) => line))
  const error = new StoppedError(
    `${message}: ${written} records were written, up to line ${last}; unconfirmed lines: ${lines}`,
    `${advice} Then run the same command again: it is safe to write a record twice.`.trim(),
  )
  error.cause = cause
  return error
}

/** Formats line numbers as ranges, such as `3 to 7, 9`. */
function ranges(lines: readonly number[]): string {
  const all: [number, number][] = []
  for (const line of lines) {
    const last = all.at(-1)
    if (last !== undefined && line === last[1] + 1) last[1] = line
    else all.push([line, line])
  }
  return all.map(([from, to]) => (from === to ? `${from}` : `${from} to ${to}`)).join(', ')
}

/** Splits records into concurrent batches. A repeated name starts a new batch, so that its writes stay in order. */
export function* concurrentGroups<T extends FileRecord>(
  records: Iterable<T>,
  nameOf: (record: T) => string,
  count: number,
): Generator<T[]> {
  let group = new Map<string, T>()
  for (const record of records) {
    const name = nameOf(record)
    if (group.size >= count || group.has(name)) {
      yield [...group.values()]
      group = new Map()
    }
    group.set(name, record)
  }
  if (group.size > 0) yield [...group.values()]
}

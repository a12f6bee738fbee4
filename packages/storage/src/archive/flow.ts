import type { ArchiveLimits } from './limits.ts'

/** A task for one item, and the approximate memory that it uses while running. */
export interface Work {
  readonly bytes: number
  readonly work: () => Promise<void>
}

/**
 * Runs the items' tasks concurrently, limiting their number and memory use. Starts no new task after a failure. Waits
 * for all started tasks before resolving or rejecting.
 */
export async function runConcurrently<T>(
  items: AsyncIterable<T>,
  { inFlightDocumentsMax, inFlightBytesMax }: ArchiveLimits,
  workOf: (item: T) => Work | undefined,
): Promise<void> {
  const running = new Set<Promise<unknown>>()
  const failures: unknown[] = []
  let usedBytes = 0
  const isFull = (bytes: number) => running.size >= inFlightDocumentsMax || usedBytes + bytes > inFlightBytesMax
  const begin = async ({ bytes, work }: Work): Promise<void> => {
    while (running.size > 0 && isFull(bytes)) await Promise.race(running)
    if (failures.length > 0) throw failures[0]
    usedBytes += bytes
    const done = work()
      .catch((error: unknown) => failures.push(error))
      .finally(() => {
        usedBytes -= bytes
        running.delete(done)
      })
    running.add(done)
  }
  try {
    for await (const item of items) {
      const work = workOf(item)
      if (work) await begin(work)
    }
  } finally {
    await Promise.all(running)
  }
  if (failures.length > 0) throw failures[0]
}

/** The entry point of the compaction thread. It handles one job at a time, and asks for the log page by page. */
import { once } from 'node:events'
import { type MessagePort, parentPort } from 'node:worker_threads'
import type { LogEntry, Store, StoredSnapshot } from '@joinery/sync'
import { type SnapshotJob, snapshotAt } from './snapshot-at.ts'

export type WorkerMessage =
  | { readonly kind: 'read'; readonly range: Parameters<Store['log']>[1] }
  | { readonly kind: 'done'; readonly snapshot: StoredSnapshot | undefined }
  | { readonly kind: 'failed' }

const port = parentPort as MessagePort

const receive = async <T>(): Promise<T> => (await once(port, 'message'))[0]

const log: Store['log'] = (_key, range) => {
  port.postMessage({ kind: 'read', range } satisfies WorkerMessage)
  return receive<readonly LogEntry[]>()
}

async function run(job: SnapshotJob): Promise<WorkerMessage> {
  try {
    return { kind: 'done', snapshot: await snapshotAt(job, log) }
  } catch {
    // Errors lose their class and code between threads, so the main thread reruns the job to get the original error.
    return { kind: 'failed' }
  }
}

for (;;) port.postMessage(await run(await receive<SnapshotJob>()))

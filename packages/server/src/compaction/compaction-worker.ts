/** The entry point of the compaction thread. Each job requests pages of the log over its own message port. */
import { once } from 'node:events'
import { type MessagePort, parentPort } from 'node:worker_threads'
import type { LogEntry, Store, StoredSnapshot } from '@joinery/sync'
import { type SnapshotJob, snapshotAt } from './snapshot-at.ts'

export type WorkerMessage =
  | { readonly kind: 'read'; readonly range: Parameters<Store['log']>[1] }
  | { readonly kind: 'done'; readonly snapshot: StoredSnapshot | undefined }
  | { readonly kind: 'failed' }

async function run(job: SnapshotJob, port: MessagePort): Promise<WorkerMessage> {
  const log: Store['log'] = async (_key, range) => {
    port.postMessage({ kind: 'read', range } satisfies WorkerMessage)
    return (await once(port, 'message'))[0] as readonly LogEntry[]
  }
  try {
    return { kind: 'done', snapshot: await snapshotAt(job, log) }
  } catch {
    // Errors lose their class and code between threads, so the main thread reruns the job to get the original error.
    return { kind: 'failed' }
  }
}

parentPort?.on('message', async ([job, port]: [SnapshotJob, MessagePort]) => port.postMessage(await run(job, port)))

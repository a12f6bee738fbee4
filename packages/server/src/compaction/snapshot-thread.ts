/** Builds the snapshots of large documents in a worker thread, or on the main thread if that is not possible. */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Worker } from 'node:worker_threads'
import type { LogEntry, Store, StoredSnapshot } from '@joinery/sync'
import { compactionThreadBytesMin, compactionThreadIdleMsMax } from '../documents/limits.ts'
import type { WorkerMessage } from './compaction-worker.ts'
import { type SnapshotJob, snapshotAt } from './snapshot-at.ts'

type OnWarning = ((message: string, cause: unknown) => void) | undefined

const FAILED = { kind: 'failed' } as const

/** The assumed size of one change, based on a small edit such as adding a map key. */
const CHANGE_BYTES = 64

/** Estimates the size of the stored snapshot and the changes that a job adds to it. */
function inputBytes({ head, stored, version }: SnapshotJob): number {
  return (stored?.bytes.length ?? 0) + CHANGE_BYTES * (version - (stored?.version ?? head.compactedVersion))
}

/** Returns the worker's path, or undefined in a bundle. Avoids `new URL()`, which bundlers treat as an asset. */
function workerFile(): string | undefined {
  if (!import.meta.url?.startsWith('file:')) return undefined
  const file = join(dirname(fileURLToPath(import.meta.url)), 'compaction-worker.js')
  return existsSync(file) ? file : undefined
}

export class SnapshotThread {
  readonly #onWarning: OnWarning
  /** The path of the worker script; undefined if no worker thread can be used. */
  #file: string | undefined
  #worker: Worker | undefined
  #onReply: ((message: WorkerMessage) => void) | undefined
  #idle: NodeJS.Timeout | undefined

  constructor(onWarning: OnWarning, file: string | undefined = workerFile()) {
    this.#onWarning = onWarning
    this.#file = file
  }

  /** Like `snapshotAt`, but runs large jobs in the worker thread. Must not be called concurrently. */
  async build(job: SnapshotJob, log: Store['log']): Promise<StoredSnapshot | undefined> {
    const reply = inputBytes(job) >= compactionThreadBytesMin ? await this.#run(job, log) : FAILED
    return reply.kind === 'done' ? reply.snapshot : snapshotAt(job, log)
  }

  /** Ends the thread. A job in progress is repeated on the main thread, and a later one starts a new thread. */
  async stop(): Promise<void> {
    const worker = this.#worker
    this.#worker = undefined
    clearTimeout(this.#idle)
    this.#onReply?.(FAILED)
    await worker?.terminate()
  }

  async #run(job: SnapshotJob, log: Store['log']): Promise<WorkerMessage> {
    clearTimeout(this.#idle)
    this.#worker ??= this.#start()
    this.#worker?.ref()
    try {
      let reply = await this.#ask(job)
      while (reply.kind === 'read') reply = await this.#ask(await log(job.head.key, reply.range))
      this.#worker?.unref()
      this.#idle = setTimeout(() => void this.stop(), compactionThreadIdleMsMax).unref()
      return reply
    } catch (error) {
      // Stop the worker, which would otherwise wait forever for the log page that could not be read.
      await this.stop()
      throw error
    }
  }

  #ask(message: SnapshotJob | readonly LogEntry[]): Promise<WorkerMessage> {
    return new Promise((resolve) => {
      if (this.#worker === undefined) return resolve(FAILED)
      this.#onReply = resolve
      try {
        this.#worker.postMessage(message)
      } catch (cause) {
        // A custom store may return objects that cannot be cloned.
        this.#giveUp(cause)
      }
    })
  }

  #start(): Worker | undefined {
    if (this.#file === undefined) return undefined
    try {
      // Do not inherit the application's Node.js flags, such as --input-type or --import.
      const worker = new Worker(this.#file, { execArgv: [] })
      const onEnd = (cause: unknown): void => {
        if (this.#worker === worker) this.#giveUp(cause)
      }
      worker.on('message', (message: WorkerMessage) => {
        if (this.#worker === worker) this.#onReply?.(message)
      })
      worker.on('exit', (code) => onEnd(new Error(`the compaction thread exited with code ${code}`)))
      return worker.on('error', onEnd).on('messageerror', onEnd)
    } catch (cause) {
      this.#giveUp(cause)
      return undefined
    }
  }

  #giveUp(cause: unknown): void {
    this.#file = undefined
    void this.stop()
    this.#onWarning?.('the compaction thread failed; compaction continues on the main thread', cause)
  }
}

/** Builds the snapshots of large documents in a worker thread, or on the main thread if that is not possible. */
import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads'
import { workerScript } from '@joinery/storage/internal/worker-script'
import type { Store, StoredSnapshot } from '@joinery/sync'
import { compactionThreadBytesMin, compactionThreadIdleMsMax } from '../documents/limits.ts'
import type { WorkerMessage } from './compaction-worker.ts'
import type { Pause } from './pacing.ts'
import { inputBytes, type SnapshotJob, snapshotAt } from './snapshot-at.ts'

type OnWarning = ((message: string, cause: unknown) => void) | undefined

const FAILED = { kind: 'failed' } as const

export class SnapshotThread {
  readonly #onWarning: OnWarning
  /** The path of the worker script; undefined if no worker thread can be used. */
  #file: string | undefined
  #worker: Worker | undefined
  /** The completion callback of each running job, keyed by its port. */
  readonly #jobs = new Map<MessagePort, (result: WorkerMessage) => void>()
  #idle: NodeJS.Timeout | undefined

  constructor(onWarning: OnWarning, file: string | undefined = workerScript(import.meta.url, 'compaction-worker.js')) {
    this.#onWarning = onWarning
    this.#file = file
  }

  /** Like `snapshotAt`, but runs large jobs in the worker thread. */
  async build(job: SnapshotJob, log: Store['log'], pause?: Pause): Promise<StoredSnapshot | undefined> {
    const reply = inputBytes(job) >= compactionThreadBytesMin ? await this.#run(job, log) : FAILED
    return reply.kind === 'done' ? reply.snapshot : snapshotAt(job, log, pause)
  }

  /** Stops the worker thread. Jobs in progress are rerun on the main thread. A later job starts a new worker. */
  async stop(): Promise<void> {
    const worker = this.#worker
    this.#worker = undefined
    clearTimeout(this.#idle)
    for (const finish of this.#jobs.values()) finish(FAILED)
    await worker?.terminate()
  }

  async #run(job: SnapshotJob, log: Store['log']): Promise<WorkerMessage> {
    clearTimeout(this.#idle)
    this.#worker ??= this.#start()
    const worker = this.#worker
    if (worker === undefined) return FAILED
    worker.ref()
    const { port1: port, port2 } = new MessageChannel()
    try {
      return await new Promise((resolve, reject) => {
        this.#jobs.set(port, resolve)
        port.on('message', (message: WorkerMessage) => {
          if (message.kind !== 'read') resolve(message)
          else log(job.head.key, message.range).then((page) => this.#post(port, page), reject)
        })
        port.on('messageerror', (cause) => this.#giveUp(cause))
        this.#post(worker, [job, port2], [port2])
      })
    } finally {
      this.#end(port)
    }
  }

  #end(port: MessagePort): void {
    port.close()
    this.#jobs.delete(port)
    if (this.#jobs.size > 0 || this.#worker === undefined) return
    this.#worker.unref()
    this.#idle = setTimeout(() => void this.stop(), compactionThreadIdleMsMax).unref()
  }

  #post(target: Worker | MessagePort, message: unknown, transfer: MessagePort[] = []): void {
    try {
      target.postMessage(message, transfer)
    } catch (cause) {
      // A custom store may return objects that cannot be cloned.
      this.#giveUp(cause)
    }
  }

  #start(): Worker | undefined {
    if (this.#file === undefined) return undefined
    try {
      // Do not inherit the application's Node.js flags, such as --input-type or --import.
      const worker = new Worker(this.#file, { execArgv: [] })
      const onEnd = (cause: unknown): void => {
        if (this.#worker === worker) this.#giveUp(cause)
      }
      worker.on('exit', (code) => onEnd(new Error(`the compaction thread exited with code ${code}`)))
      return worker.on('error', onEnd)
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

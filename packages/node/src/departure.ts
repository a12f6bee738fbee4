/** Prepares a node to leave permanently: first its shards go to their new owners, then all other data to a peer. */
import { NodeError } from './errors.ts'
import { HandOver, type HandOverOptions } from './hand-over.ts'
import type { Retirement } from './placement/retirement.ts'

export interface DepartureOptions extends HandOverOptions {
  /** Resolves when pending writes are durable. */
  readonly idle: () => Promise<void>
  readonly isEmpty: () => boolean
  readonly retirement: () => Retirement
}

export class Departure {
  readonly #options: DepartureOptions
  #attempt: Promise<void> | undefined
  #cancel = new AbortController()
  #isStopped = false
  /** While set, local writes are refused because they could be lost with the node's disk. */
  isLeaving = false
  /** The comparison with peers that is under way, which must see the node's messages. */
  handOver: HandOver | undefined

  constructor(options: DepartureOptions) {
    this.#options = options
  }

  /** Resolves when other nodes have all data. Concurrent calls share one attempt. */
  async prepare(signal?: AbortSignal): Promise<void> {
    this.#attempt ??= this.#run()
    const giveUp = (): void => this.#abort(new NodeError('NODE_NOT_HANDED_OVER', 'the handover was cancelled'))
    signal?.addEventListener('abort', giveUp)
    if (signal?.aborted) giveUp()
    await this.#attempt.finally(() => signal?.removeEventListener('abort', giveUp))
  }

  stop(): void {
    this.#isStopped = true
    this.#abort(new NodeError('NODE_STOPPED', 'the node is stopping'))
  }

  #abort(error: NodeError): void {
    this.#cancel.abort(error)
    this.handOver?.stop(error)
  }

  async #run(): Promise<void> {
    const retirement = this.#options.retirement()
    this.#cancel = new AbortController()
    this.isLeaving = true
    try {
      await this.#options.idle()
      if (this.#options.isEmpty()) return
      // The comparison can bring a new rule, and with it more documents to hand over.
      do await this.#handOverAll(retirement, this.#cancel.signal)
      while (!retirement.isComplete)
    } catch (error) {
      if (!this.#isStopped) await retirement.stay()
      this.isLeaving = false
      throw error
    } finally {
      this.#attempt = undefined
    }
  }

  async #handOverAll(retirement: Retirement, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted()
    await retirement.leave(signal)
    signal.throwIfAborted()
    this.handOver = new HandOver(this.#options)
    try {
      await this.handOver.done
    } finally {
      this.handOver = undefined
    }
  }
}

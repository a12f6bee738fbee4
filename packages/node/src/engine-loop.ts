/** Runs an engine: passes it one input at a time, and performs its outputs in order. */
import type { Scheduler } from '@joinery/sync'
import {
  isPlacementKey,
  isPlacementOutput,
  type PlacedEngine,
  type PlacedInput,
  type PlacedOutput,
} from '@joinery/sync/placement'
import type { IncarnationKey, IncarnationWrite, Output } from '@joinery/sync/replication'
import { type IncarnationStore, isUnreadable } from './incarnation-store.ts'
import type { NodeActor } from './node-actor.ts'
import type { NodeObserver } from './observer.ts'

/** Delay before a failed read is retried. */
const LOAD_AGAIN_MS = 500
/** A document's content is considered lost once this many reads have failed with `STORE_IO` or a damaged record. */
const LOST_READS = 5

export interface EngineLoopOptions {
  readonly engine: Pick<PlacedEngine, 'handle'>
  readonly store: IncarnationStore
  readonly actor: NodeActor
  readonly scheduler: Scheduler
  readonly observer: NodeObserver
  readonly send: (to: string, bytes: Uint8Array) => void
  /** Called for each output before it is performed. */
  readonly onOutput: (output: Output) => void
  /** Performs the outputs that placement adds. */
  readonly onPlacement: (output: Exclude<PlacedOutput, Output>) => void
  /** Called with the error of a failed write. The write is retried. */
  readonly onWriteFailed: (error: unknown) => void
}

export class EngineLoop {
  readonly #options: EngineLoopOptions
  readonly #inputs: PlacedInput[] = []
  readonly #busy = new Set<Promise<void>>()
  #isHandling = false
  #isStopped = false
  #cancelWake: () => void = () => {}

  constructor(options: EngineLoopOptions) {
    this.#options = options
  }

  /** Passes an input to the engine. Inputs from reentrant calls are queued. */
  take(input: PlacedInput): void {
    this.#inputs.push(input)
    if (this.#isHandling) return
    this.#isHandling = true
    try {
      for (let next = this.#inputs.shift(); next !== undefined && !this.#isStopped; next = this.#inputs.shift()) {
        const { engine, scheduler } = this.#options
        for (const output of engine.handle(next, scheduler.nowMs())) this.#dispatch(output)
      }
    } finally {
      this.#isHandling = false
    }
  }

  /** Stops running the engine. Resolves when all in-flight reads and writes have finished. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#cancelWake()
    await Promise.all(this.#busy)
  }

  /** Resolves when no read or write is under way. */
  async idle(): Promise<void> {
    while (this.#busy.size > 0) await Promise.all(this.#busy)
  }

  #dispatch(output: PlacedOutput): void {
    if (isPlacementOutput(output)) this.#options.onPlacement(output)
    else if (output.type !== 'changed' || !isPlacementKey(output.life)) this.#perform(output)
  }

  #perform(output: Output): void {
    const { observer, send, onOutput, scheduler } = this.#options
    observer.output?.(output)
    onOutput(output)
    switch (output.type) {
      case 'send':
        send(output.to, output.bytes)
        break
      case 'write':
        this.#begin(this.#write(output.write))
        break
      case 'load':
        this.#begin(this.#load(output.life))
        break
      case 'wake':
        this.#cancelWake()
        this.#cancelWake = scheduler.after(Math.max(0, output.atMs - scheduler.nowMs()), () =>
          this.take({ type: 'wake' }),
        )
        break
      default:
    }
  }

  #begin(work: Promise<void>): void {
    this.#busy.add(work)
    void work.finally(() => this.#busy.delete(work))
  }

  async #write(write: IncarnationWrite): Promise<void> {
    const { store, actor, observer, scheduler } = this.#options
    const fromMs = scheduler.nowMs()
    try {
      // Store the actor first, so that a restart never finds changes written under an unknown actor.
      await actor.durable()
      await store.write(write)
    } catch (error) {
      observer.storeFailed?.(error, write.document)
      this.#options.onWriteFailed(error)
      this.take({ type: 'store-failed', write: write.write })
      return
    }
    observer.stored?.((scheduler.nowMs() - fromMs) / 1000)
    this.take({ type: 'stored', write: write.write })
  }

  /** Retries a read: the failure may be transient, and giving up means refetching from peers under a new actor id. */
  #loadAgain(incarnation: IncarnationKey, lost: number): void {
    this.#options.scheduler.after(LOAD_AGAIN_MS, () => {
      if (!this.#isStopped) this.#begin(this.#load(incarnation, lost))
    })
  }

  /** @param lost the number of earlier attempts that failed because the content was unreadable. */
  async #load(incarnation: IncarnationKey, lost = 0): Promise<void> {
    const { store, observer } = this.#options
    let parts: Uint8Array[]
    try {
      parts = await store.load(incarnation)
    } catch (error) {
      observer.storeFailed?.(error, incarnation.document)
      const reads = lost + (isUnreadable(error) ? 1 : 0)
      if (reads < LOST_READS) this.#loadAgain(incarnation, reads)
      else this.take({ type: 'damaged', life: incarnation })
      return
    }
    this.take({ type: 'loaded', life: incarnation, parts })
  }
}

/**
 * Keeps a record whole if this node's update wins over its removal. Cluster and catalog store each field as a row of
 * one flat map, and the removal has dropped the other rows on every node. So the updating node writes them again.
 */
import { type JsonValue, type OrMap, replicaOf, type SchemaDoc } from '@joinery/core'
import { FALLBACK } from '@joinery/core/internal'
import { internalsOf } from './node-parts.ts'
import type { JoineryNode, NodeOptions } from './types.ts'

/** Whether one of the rows has a write by this node. */
export function hasOwnWrite(doc: SchemaDoc, map: OrMap, keys: readonly string[]): boolean {
  const own = replicaOf(doc.actor.id)
  return keys.some((key) => map.writes(key).some(({ replica }) => replica === own))
}

/**
 * Writes a row that is missing. It loses to any write that is still on its way, and is no conflict with that.
 * @param afterMicros a time that the write has to exceed.
 */
export function restoreRow(map: OrMap, [key, value]: readonly [string, JsonValue], afterMicros = 0): void {
  if (!map.has(key)) map.setLww(key, value, { timeMicros: afterMicros + 1, replica: FALLBACK })
}

/** An edit that restores the rows of one record. */
export type Rescue = () => Promise<unknown>

const RETRY_MS = 1_000

/** Runs rescues, and repeats those that fail, as when the node is overloaded or has no space. */
export class Rescues {
  readonly #options: Pick<NodeOptions, 'scheduler' | 'observer'>
  readonly #running = new Set<Promise<void>>()
  readonly #retries = new Set<() => void>()
  #isStopped = false

  constructor(node: JoineryNode) {
    this.#options = internalsOf(node).parts.options
  }

  start(rescue: Rescue, isRetry = false): void {
    const running = rescue()
      .then(
        () => {},
        (error: unknown) => {
          if (!isRetry) this.#options.observer?.storeFailed?.(error)
          this.#retryLater(rescue)
        },
      )
      .finally(() => this.#running.delete(running))
    this.#running.add(running)
  }

  #retryLater(rescue: Rescue): void {
    if (this.#isStopped) return
    const cancel = this.#options.scheduler.after(RETRY_MS, () => {
      this.#retries.delete(cancel)
      this.start(rescue, true)
    })
    this.#retries.add(cancel)
  }

  /** Resolves when the rescues that have started have ended. */
  async settled(): Promise<void> {
    await Promise.all(this.#running)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    for (const cancel of this.#retries) cancel()
    await this.settled()
  }
}

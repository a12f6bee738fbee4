/**
 * Keeps a record whole if this node's update wins over its removal. Cluster and catalog store each field as a row of
 * one flat map, and the removal has dropped the other rows on every node. So the updating node writes them again.
 */
import { type JsonValue, type OrMap, replicaOf, type SchemaDoc } from '@joinery/core'
import { FALLBACK } from '@joinery/core/internal'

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

/** Runs rescues, and repeats those that fail. */
export class Rescues {
  readonly #failed: Rescue[] = []
  readonly #running = new Set<Promise<void>>()

  /** Call for each remote change. */
  start(rescues: readonly Rescue[]): void {
    for (const rescue of [...this.#failed.splice(0), ...rescues]) {
      const running = this.#run(rescue).finally(() => this.#running.delete(running))
      this.#running.add(running)
    }
  }

  async #run(rescue: Rescue): Promise<void> {
    try {
      await rescue()
    } catch {
      // The node may be overloaded or have no space. The next remote change tries again.
      this.#failed.push(rescue)
    }
  }

  /** Resolves when the rescues that have started have ended. */
  async settled(): Promise<void> {
    await Promise.all(this.#running)
  }
}

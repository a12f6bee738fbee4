/**
 * Tracks how long a store has been served without a long pause. Only this time counts towards removing an unused file:
 * while no server runs, no device can restore a reference, and a restored or copied store may have lost references.
 */
import { ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../../documents/watched-store.ts'

/** The key of the stored `Period`. Backups and migrations omit it; a physical copy retains the original store id. */
const PERIOD = `${ownValuePrefix}files-served`

interface Period {
  readonly storeId: string
  readonly sinceMs: number
  /** The time of the last heartbeat from any server. */
  readonly lastMs: number
}

/** A pause is long if it exceeds a tenth of `filesKeptMs`, within these bounds. */
const PAUSE_MS = { min: 3_600_000, max: 259_200_000 }
const NOTE_MS = 60_000

interface Parts {
  readonly store: Store
  readonly nowMs: () => number
  readonly filesKeptMs: number
}

export class ServicePeriod {
  readonly #parts: Parts
  readonly #startedMs: number
  #isTimed = false

  constructor(parts: Parts) {
    this.#parts = parts
    this.#startedMs = parts.nowMs()
  }

  /**
   * Called by the server's timer. After the first call, a long gap between this process's heartbeats also counts as a
   * pause: the machine was suspended or its clock jumped. A program without the timer may sweep at any interval.
   */
  async tick(): Promise<void> {
    this.#isTimed = true
    await this.sinceMs()
  }

  /** Records a heartbeat, and returns the start of the current period. */
  async sinceMs(): Promise<number> {
    const { store, filesKeptMs } = this.#parts
    const { storeId } = store.identity
    const text = await unlessDamaged(store.value(PERIOD))
    const before = text === undefined ? undefined : (JSON.parse(text) as Period)
    const nowMs = this.#parts.nowMs()
    const resumedMs = this.#isTimed ? nowMs : this.#startedMs
    const pauseMsMax = Math.min(Math.max(filesKeptMs / 10, PAUSE_MS.min), PAUSE_MS.max)
    const continues = before?.storeId === storeId && resumedMs - before.lastMs <= pauseMsMax
    if (continues && Math.abs(nowMs - before.lastMs) < NOTE_MS) return before.sinceMs
    const sinceMs = continues ? before.sinceMs : resumedMs
    await store.setValue(PERIOD, JSON.stringify({ storeId, sinceMs, lastMs: nowMs } satisfies Period))
    return sinceMs
  }
}

/** Restarts the retention period of all files. Used by commands that write older document states to a store. */
export function endServicePeriod(store: Pick<Store, 'setValue'>): Promise<void> {
  return store.setValue(PERIOD, undefined)
}

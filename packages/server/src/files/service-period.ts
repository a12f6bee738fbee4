/**
 * Since when a store has been served without a long pause. Only this time counts towards the removal of a file: while
 * no server runs, no device can bring a reference back, and a store that was restored or copied may have lost some.
 */
import { ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../damage/watched-store.ts'

/** Backups and migrations leave it out, and a physical copy has it with the id of the original. */
const PERIOD = `${ownValuePrefix}files-served`

interface Period {
  readonly storeId: string
  readonly sinceMs: number
  /** When a server last noted that it runs. */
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
   * For the timer of a server. Once there is one, a gap within this process is a pause too: the machine was suspended,
   * or its clock has jumped. A program without the timer may search as rarely as it likes.
   */
  async tick(): Promise<void> {
    this.#isTimed = true
    await this.sinceMs()
  }

  /** Notes that the store is being served, and returns the start of the present period. */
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

/** Restarts all countdowns, for a command that puts earlier states of documents into a store. */
export function endServicePeriod(store: Pick<Store, 'setValue'>): Promise<void> {
  return store.setValue(PERIOD, undefined)
}

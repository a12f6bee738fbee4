/**
 * Heartbeats between servers that share a store. Each periodically rewrites its own value and reads the others'. A
 * server whose value stops changing is considered dead. Each reader uses its own clock, so clocks need not agree.
 */
import { ownValuePrefix, type Store } from '@joinery/sync'

export interface ServerBeatsOptions<Told> {
  readonly store: Pick<Store, 'identity' | 'values' | 'setValue'>
  readonly nowMs: () => number
  /** The topic of the heartbeats, used in the names of the stored values. */
  readonly about: string
  /** Returns this server's JSON-serializable payload, or undefined to publish nothing. */
  readonly own: () => Told | undefined
}

interface Seen<Told> {
  readonly text: string
  readonly told: Told
  readonly sinceMs: number
}

/** The heartbeat interval. */
export const BEAT_MS = 2_000
/** A server whose value has not changed for this long is considered dead. */
export const GONE_MS: number = 4 * BEAT_MS

export class ServerBeats<Told> {
  readonly #options: ServerBeatsOptions<Told>
  #others: ReadonlyMap<string, Seen<Told>> = new Map()
  #beats = 0
  /** Whether the store might hold a heartbeat under this server's id. Initially true: a crash can leave one. */
  #isWritten = true
  #writing: Promise<void> = Promise.resolve()
  #next: Promise<void> | undefined

  constructor(options: ServerBeatsOptions<Told>) {
    this.#options = options
  }

  get #prefix(): string {
    return `${ownValuePrefix}${this.#options.about}/`
  }

  /** Whether several servers may use the store. */
  get isNeeded(): boolean {
    return this.#options.store.identity.seat !== undefined
  }

  /** Stores this server's current payload. Calls made while a write is running are coalesced into the next write. */
  publish(): Promise<void> {
    this.#next ??= this.#writing
      .catch(() => {
        // Ignore the previous write's error: its own callers have received it.
      })
      .then(() => {
        this.#next = undefined
        this.#writing = this.#write()
        return this.#writing
      })
    return this.#next
  }

  async #write(): Promise<void> {
    const { store, own } = this.#options
    const told = own()
    if (told === undefined && !this.#isWritten) return
    this.#beats += 1
    const text = told === undefined ? undefined : JSON.stringify([this.#beats, told])
    await store.setValue(this.#prefix + store.identity.seat, text)
    this.#isWritten = told !== undefined
  }

  async read(): Promise<void> {
    const { store, nowMs } = this.#options
    const found = await store.values(this.#prefix)
    const atMs = nowMs()
    const seats = found.map(({ name, value }) => [name.slice(this.#prefix.length), value] as const)
    this.#others = new Map(
      seats
        .filter(([seat]) => seat !== store.identity.seat)
        .map(([seat, text]) => {
          const seen = this.#others.get(seat)
          const isSame = seen?.text === text
          return [seat, isSame ? seen : { text, told: (JSON.parse(text) as [number, Told])[1], sinceMs: atMs }]
        }),
    )
  }

  /** The payloads of the other live servers as of the last read, each with its server's id (`seat`). */
  get others(): readonly (readonly [seat: string, told: Told])[] {
    const nowMs = this.#options.nowMs()
    return [...this.#others]
      .filter(([, { sinceMs }]) => nowMs - sinceMs <= GONE_MS)
      .map(([seat, { told }]) => [seat, told])
  }

  /** Removes this server's heartbeat from the store. */
  async end(): Promise<void> {
    await this.publish()
    const { store } = this.#options
    if (this.#isWritten) await store.setValue(this.#prefix + store.identity.seat, undefined)
  }
}

/** A seeded network between nodes, which delays, loses, repeats and reorders messages. */
import type { SeededRandom } from '../random.ts'
import type { Schedule } from './schedule.ts'

/** How unreliable a simulated network is. */
export interface NetworkFaults {
  /** Fraction of messages lost independently. */
  loss: number
  /** Fraction of links in a loss burst, during which nearly all messages are lost (Gilbert-Elliott model). */
  bursts: number
  /** Fraction of messages that arrive twice. */
  duplication: number
  /** Fraction of messages delayed by up to five seconds. */
  lateness: number
  /** The range of a message's normal delay. */
  readonly delayMs: { readonly min: number; readonly max: number }
}

/** Fraction of messages lost during a burst. */
const BURST_LOSS = 0.95
/** Average length of a burst, in messages. */
const BURST_LENGTH = 8
const LATE_MS = 5000

/** A seeded, simulated network that delays, loses, repeats and reorders messages. */
export class Network {
  /** The current fault rates, which may be changed during a run. */
  readonly faults: NetworkFaults
  readonly #schedule: Schedule
  readonly #random: SeededRandom
  readonly #deliver: (from: string, to: string, bytes: Uint8Array) => void
  /** The links that are cut, each written as `from>to`. */
  readonly #cuts = new Set<string>()
  readonly #bad = new Set<string>()
  /** Totals of the traffic so far. */
  readonly counted: { messages: number; bytes: number; lost: number; delivered: number } = {
    messages: 0,
    bytes: 0,
    lost: 0,
    delivered: 0,
  }

  constructor(
    schedule: Schedule,
    random: SeededRandom,
    options: {
      readonly faults: NetworkFaults
      readonly deliver: (from: string, to: string, bytes: Uint8Array) => void
    },
  ) {
    this.#schedule = schedule
    this.#random = random
    this.faults = options.faults
    this.#deliver = options.deliver
  }

  /** Cuts one direction of a link. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from}>${to}`)
  }

  /** Restores a link that was cut, in one direction. */
  mend(from: string, to: string): void {
    this.#cuts.delete(`${from}>${to}`)
  }

  /** Ends all cuts and faults. */
  heal(): void {
    this.#cuts.clear()
    this.#bad.clear()
    Object.assign(this.faults, { loss: 0, bursts: 0, duplication: 0, lateness: 0 })
  }

  /** Schedules the delivery of a message, subject to the current faults. */
  send(from: string, to: string, bytes: Uint8Array): void {
    this.counted.messages += 1
    this.counted.bytes += bytes.length
    const { duplication } = this.faults
    const copies = this.#chance(duplication) ? 2 : 1
    for (let i = 0; i < copies; i += 1) this.#sendOne(from, to, bytes)
  }

  #sendOne(from: string, to: string, bytes: Uint8Array): void {
    const link = `${from}>${to}`
    if (this.#cuts.has(link) || this.#isLost(link)) {
      this.counted.lost += 1
      return
    }
    this.#schedule.after(this.#delay(), () => {
      // A cut also drops messages in flight.
      if (this.#cuts.has(link)) return
      this.counted.delivered += 1
      this.#deliver(from, to, bytes)
    })
  }

  #isLost(link: string): boolean {
    const { loss, bursts } = this.faults
    if (bursts > 0) {
      const bad = this.#bad.has(link)
      const turns = bad ? 1 / BURST_LENGTH : bursts / (BURST_LENGTH * (1 - bursts))
      if (this.#chance(turns)) {
        if (bad) this.#bad.delete(link)
        else this.#bad.add(link)
      }
      if (this.#bad.has(link)) return this.#chance(BURST_LOSS)
    }
    return this.#chance(loss)
  }

  #delay(): number {
    const { delayMs, lateness } = this.faults
    const usual = delayMs.min + this.#random.below(delayMs.max - delayMs.min + 1)
    return this.#chance(lateness) ? usual + this.#random.below(LATE_MS) : usual
  }

  #chance(share: number): boolean {
    return share > 0 && this.#random.below(1_000_000) < share * 1_000_000
  }
}

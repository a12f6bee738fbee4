/** Manages a transport's outgoing connections and their retries. */
import type { Scheduler } from '@joinery/sync'
import { backoffMs, equalJitter } from '@joinery/sync/backoff'
import type { NodeConnection } from './connection.ts'
import type { NodeTransportLimits } from './limits.ts'

/** The dial state of one address. */
export interface Dial {
  readonly address: string
  /** Number of callers that want a permanent connection to this address. */
  keepers: number
  /** The node last reached at this address. */
  node: string | undefined
  connection: NodeConnection | undefined
  failures: number
  /** Cancels the backoff timer. The address is not dialled while the timer is pending. */
  cancel: (() => void) | undefined
}

export interface DialsOptions {
  readonly scheduler: Scheduler
  /** Returns a random integer from 0 up to, but not including, `bound`. */
  readonly random: (bound: number) => number
  readonly limits: NodeTransportLimits
  /** Opens a connection, or returns undefined if none can be opened right now. */
  readonly connect: (address: string) => NodeConnection | undefined
  /** Returns whether a node is already connected. */
  readonly isLinked: (node: string) => boolean
}

export class Dials {
  readonly #options: DialsOptions
  readonly #byAddress = new Map<string, Dial>()

  constructor(options: DialsOptions) {
    this.#options = options
  }

  /** Stays connected to an address until every caller has called the returned release function. */
  keep(address: string): () => void {
    const dial = this.#of(address)
    dial.keepers += 1
    if (dial.keepers === 1 && dial.connection === undefined && dial.cancel === undefined) this.#attempt(dial)
    let isKept = true
    return () => {
      if (isKept) dial.keepers -= 1
      isKept = false
    }
  }

  /** Dials once, unless backing off. Returns whether a connection is open or being opened. */
  reach(address: string): boolean {
    const dial = this.#of(address)
    if (dial.connection === undefined && dial.cancel === undefined) this.#attempt(dial)
    return dial.connection !== undefined
  }

  hasReached(address: string): boolean {
    return this.#byAddress.get(address)?.node !== undefined
  }

  /** Records that an outgoing connection was established. */
  reached(connection: NodeConnection, node: string): void {
    const dial = this.#dialOf(connection)
    if (dial === undefined) return
    dial.node = node
    dial.failures = 0
  }

  /** Records that a connection has ended. `node` is the peer's name, if known. */
  ended(connection: NodeConnection, node: string | undefined): void {
    const dial = this.#dialOf(connection)
    if (dial === undefined) return
    dial.connection = undefined
    dial.node = node ?? dial.node
    this.#again(dial)
  }

  /** Schedules a redial of a disconnected node's permanent addresses. */
  lost(node: string): void {
    for (const dial of this.#byAddress.values()) {
      if (dial.keepers > 0 && dial.node === node && dial.connection === undefined && dial.cancel === undefined) {
        this.#again(dial)
      }
    }
  }

  close(): void {
    for (const { cancel } of this.#byAddress.values()) cancel?.()
    this.#byAddress.clear()
  }

  #of(address: string): Dial {
    const known = this.#byAddress.get(address)
    if (known !== undefined) return known
    if (this.#byAddress.size >= this.#options.limits.addressesMax) this.#forgetOne()
    const dial: Dial = {
      address,
      keepers: 0,
      node: undefined,
      connection: undefined,
      failures: 0,
      cancel: undefined,
    }
    this.#byAddress.set(address, dial)
    return dial
  }

  #forgetOne(): void {
    for (const [address, dial] of this.#byAddress) {
      if (dial.keepers > 0 || dial.connection !== undefined) continue
      dial.cancel?.()
      this.#byAddress.delete(address)
      return
    }
  }

  #dialOf(connection: NodeConnection): Dial | undefined {
    const dial = this.#byAddress.get(connection.remote)
    return dial?.connection === connection ? dial : undefined
  }

  #attempt(dial: Dial): void {
    dial.cancel = undefined
    const { connect, isLinked } = this.#options
    // Skip a node that is already connected, inbound or at another address. `lost` redials if it disconnects.
    if (dial.node !== undefined && isLinked(dial.node)) return
    dial.connection = connect(dial.address)
    if (dial.connection === undefined) this.#again(dial)
  }

  /** Schedules a retry with exponential backoff, and jitter so that nodes do not all redial at once. */
  #again(dial: Dial): void {
    const { scheduler, random, limits } = this.#options
    const waitMs = backoffMs(dial.failures, { minMs: limits.redialMsMin, maxMs: limits.redialMsMax })
    dial.failures += 1
    dial.cancel = scheduler.after(equalJitter(waitMs, random), () => {
      dial.cancel = undefined
      if (dial.keepers > 0) this.#attempt(dial)
    })
  }
}

/** Counts sessions and subscriptions by device, so that the tabs of a browser use its limits only once. */
import { Budget, type Principal, SessionRefusal, type Subscribe } from '@joinery/sync'
import { defaultServerLimits, type ServerLimits } from '../limits.ts'
import { type Allowance, type Hold, type Reservation, SharedPlaces } from './shared-places.ts'

/** The retry delay when the connection limit has been reached. */
const FULL_MS = 5_000

interface DevicesOptions {
  readonly limits: ServerLimits
  readonly subscriptions: Budget
  readonly subscriptionsMax: number
  /** Counts a device against the tenant's quota and returns a release function. Throws `SessionRefusal`. */
  readonly connect: (tenant: string) => Promise<() => void>
}

interface Device extends Reservation {
  readonly tenant: string
  /** Rejects if the tenant's quota has no room for the device. */
  readonly connected: Promise<unknown>
  readonly followed: SharedPlaces<Reservation>
}

/** A session's share of its device's place. */
export type Tab = Hold<Device>

export class Devices {
  readonly #options: DevicesOptions
  readonly #slots: Budget
  readonly #factor: number
  readonly #tabs: Allowance
  readonly #tabSubscriptions: Allowance
  readonly #places: SharedPlaces<Device>

  constructor(options: DevicesOptions) {
    const { connectionsMax, sessionsTenantMax, deviceTabsMax, tabsFactorMax } = {
      ...defaultServerLimits,
      ...options.limits,
    }
    const beyond = (max: number) => ({ holdersMax: deviceTabsMax, extraMax: max * (tabsFactorMax - 1), extra: 0 })
    this.#options = options
    this.#slots = new Budget(connectionsMax, sessionsTenantMax)
    this.#factor = tabsFactorMax
    this.#tabs = beyond(connectionsMax)
    this.#tabSubscriptions = beyond(options.subscriptionsMax)
    this.#places = new SharedPlaces(this.#tabs)
  }

  /** The subscriptions of all tabs. */
  get subscriptions(): number {
    return this.#options.subscriptions.used + this.#tabSubscriptions.extra
  }

  /** Raises a limit that applies before the handshake by the sessions that have turned out to be further tabs. */
  withTabs(max: number): number {
    return Math.min(max + this.#tabs.extra, max * this.#factor)
  }

  /** Counts a session until it leaves. Throws `SessionRefusal`. */
  async admit({ tenant, node, key, subject }: Principal): Promise<Tab> {
    const name = JSON.stringify([tenant, node, key, subject])
    const tab = this.#places.join(name) ?? this.#places.add(name, this.#reserve(tenant))
    try {
      await tab.reservation.connected
      return tab
    } catch (error) {
      tab.leave()
      throw error
    }
  }

  /** Counts a subscription. Returns a release function, or undefined at a limit. */
  follow({ reservation: { tenant, followed } }: Tab, { id, query }: Subscribe): (() => void) | undefined {
    const name = query === undefined ? id : `${id}\n${query}`
    const joined = followed.join(name)
    if (joined) return joined.leave
    const release = this.#options.subscriptions.take(tenant, 1)
    return release && followed.add(name, { release }).leave
  }

  #reserve(tenant: string): Device {
    const free = this.#slots.take(tenant, 1)
    if (free === undefined) {
      throw new SessionRefusal('rate_limited', 'too many connections for this tenant', { retryAfterMs: FULL_MS })
    }
    // No tab leaves before `connected` has settled.
    let disconnect: (() => void) | undefined
    return {
      tenant,
      connected: this.#options.connect(tenant).then((end) => {
        disconnect = end
      }),
      followed: new SharedPlaces(this.#tabSubscriptions),
      release() {
        free()
        disconnect?.()
      },
    }
  }
}

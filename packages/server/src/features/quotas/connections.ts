/** Counts each tenant's live connections, and enforces its limit across all servers that share a store. */

import { sessionRefusalOf } from '../../documents/excess.ts'
import type { ServerShares } from './server-shares.ts'
import type { TenantLimits } from './types.ts'

export class Connections {
  readonly #shares: ServerShares
  readonly #open = new Map<string, number>()

  constructor(shares: ServerShares) {
    this.#shares = shares
  }

  /** Tenants with at least one connection to this server. */
  get tenants(): Iterable<string> {
    return this.#open.keys()
  }

  of(tenant: string): number {
    return this.#open.get(tenant) ?? 0
  }

  /** Counts a connection until the returned function is called. Throws `SessionRefusal` at the tenant's limit. */
  async open(tenant: string, { connections: max }: TenantLimits): Promise<() => void> {
    this.#add(tenant, 1)
    let isOpen = true
    const close = (): void => {
      if (!isOpen) return
      isOpen = false
      this.#add(tenant, -1)
      if (max !== undefined && this.#shares.isNeeded)
        this.#shares.publish().catch(() => {
          // Ignore the error: the next heartbeat publishes the count again, and logs any failure.
        })
    }
    if (max === undefined) return close
    try {
      if (await this.#isExceeded(tenant, max)) throw sessionRefusalOf({ limit: 'connections', max })
    } catch (error) {
      // Stop counting the connection, whether the limit was exceeded or the other servers' counts could not be read.
      close()
      throw error
    }
    return close
  }

  async #isExceeded(tenant: string, max: number): Promise<boolean> {
    if (this.of(tenant) > max) return true
    if (!this.#shares.isNeeded) return false
    // Publish before reading, so that two servers cannot both accept the last allowed connection.
    await this.#shares.publish()
    await this.#shares.read()
    return this.of(tenant) + this.#shares.othersOf(tenant).connections > max
  }

  #add(tenant: string, count: number): void {
    const open = this.of(tenant) + count
    if (open === 0) this.#open.delete(tenant)
    else this.#open.set(tenant, open)
  }
}

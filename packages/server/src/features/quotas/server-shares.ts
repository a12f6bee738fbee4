/** Exchanges per-tenant connection and operation counts between servers, so that limits apply to their total. */
import { ServerBeats, type ServerBeatsOptions } from '../../values/server-beats.ts'

/** Connections and operations per second, by tenant. */
export type Share = Readonly<Record<string, readonly [connections: number, operationsPerSecond: number]>>

export class ServerShares extends ServerBeats<Share> {
  constructor({ own, ...options }: Omit<ServerBeatsOptions<Share>, 'about' | 'own'> & { readonly own: () => Share }) {
    super({
      ...options,
      about: 'shares',
      own() {
        const share = own()
        return Object.keys(share).length === 0 ? undefined : share
      },
    })
  }

  /** Sums a tenant's usage on the other servers, as of the last read. */
  othersOf(tenant: string): { readonly servers: number; readonly connections: number; readonly operations: number } {
    const shares = this.others.flatMap(([, share]) => {
      const own = Object.hasOwn(share, tenant) ? share[tenant] : undefined
      return own === undefined ? [] : [own]
    })
    const sum = (part: 0 | 1): number => shares.reduce((total, share) => total + share[part], 0)
    return { servers: shares.length, connections: sum(0), operations: sum(1) }
  }
}

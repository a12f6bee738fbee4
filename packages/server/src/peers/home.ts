/**
 * Chooses a document's home (the server that stores its writes) by rendezvous hashing of server and document names.
 * Servers with the same member list agree without coordination, and if one stops, only its documents move.
 */
import { fnv1a } from '@joinery/core/internal'

/** Spreads similar hashes evenly: the last step of MurmurHash3. */
function mixed(hash: number): number {
  let mix = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  mix = Math.imul(mix ^ (mix >>> 13), 0xc2b2ae35)
  return (mix ^ (mix >>> 16)) >>> 0
}

/** Returns the server responsible for a document's writes. Throws if `servers` is empty. */
export function homeOf(document: string, servers: Iterable<string>): string {
  const own = mixed(fnv1a(document))
  let [home, highest]: [string | undefined, number] = [undefined, -1]
  for (const server of servers) {
    const hash = mixed(own ^ fnv1a(server))
    const isHigher = hash > highest || (hash === highest && server > (home ?? ''))
    if (isHigher) [home, highest] = [server, hash]
  }
  if (home === undefined) throw new Error('cannot choose a home server: the server list is empty')
  return home
}

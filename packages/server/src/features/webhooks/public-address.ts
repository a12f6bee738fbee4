/**
 * Restricts the addresses that webhooks may call. Tenants choose the URLs, so local and private addresses are blocked
 * by default to prevent SSRF. Host names are checked on each connection's own lookup, to prevent DNS rebinding.
 */
import { lookup } from 'node:dns'
import { BlockList, isIP, isIPv6, type LookupFunction } from 'node:net'

const closed = new BlockList()
for (const [network, bits] of [
  ['0.0.0.0', 8],
  ['10.0.0.0', 8],
  ['100.64.0.0', 10],
  ['127.0.0.0', 8],
  ['169.254.0.0', 16],
  ['172.16.0.0', 12],
  ['192.0.0.0', 24],
  ['192.0.2.0', 24],
  ['192.168.0.0', 16],
  ['198.18.0.0', 15],
  ['198.51.100.0', 24],
  ['203.0.113.0', 24],
  ['224.0.0.0', 3],
] as const) {
  closed.addSubnet(network, bits, 'ipv4')
}

/** The IPv6 global unicast range. Its reserved and IPv4 tunnel subranges are blocked below. */
const open6 = new BlockList()
open6.addSubnet('2000::', 3, 'ipv6')
for (const [network, bits] of [
  ['2001::', 23],
  ['2001:db8::', 32],
  ['2002::', 16],
  ['3fff::', 20],
] as const) {
  closed.addSubnet(network, bits, 'ipv6')
}

/** Returns whether an IPv4 or IPv6 address is public, rather than local, private or reserved. */
export function isPublicAddress(address: string): boolean {
  if (isIPv6(address)) return open6.check(address, 'ipv6') && !closed.check(address, 'ipv6')
  return isIP(address) === 4 && !closed.check(address, 'ipv4')
}

export class PrivateAddress extends Error {
  override readonly name = 'PrivateAddress'

  constructor() {
    super('the address is on this machine or a private network: set --private-webhooks or privateWebhooks')
  }
}

/** Returns a URL's host if it is an IP address, or undefined for a host name. */
export function addressIn({ hostname }: URL): string | undefined {
  const address = hostname.replace(/^\[(.*)\]$/, '$1')
  return isIP(address) === 0 ? undefined : address
}

/** Resolves a name for a connection; fails with `PrivateAddress` if any of its addresses is not public. */
export const publicLookup: LookupFunction = (hostname, options, done) => {
  lookup(hostname, { ...options, all: true }, (error, found) => {
    const [first] = found ?? []
    if (error !== null || first === undefined) return done(error ?? new Error('the host name did not resolve'), '')
    if (!found.every(({ address }) => isPublicAddress(address))) return done(new PrivateAddress(), '')
    if (options.all) return done(null, found)
    done(null, first.address, first.family)
  })
}

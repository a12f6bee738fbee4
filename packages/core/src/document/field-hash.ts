import { checksum32 } from '../codec/checksum.ts'
import { encodeUtf8 } from '../codec/utf8.ts'
import { addressOf } from '../kernel/addresses.ts'
import type { Container } from '../kernel/container.ts'

/** Returns a hash of a container's address. It is equal on all replicas, and stays the same when a record moves. */
export function fieldHash(container: Container): number {
  return checksum32(encodeUtf8(JSON.stringify(addressOf(container))))
}

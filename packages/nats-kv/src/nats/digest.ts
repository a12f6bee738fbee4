/** Hashes an entry and its stamp. Sites use these digests to compare their buckets. */
import { hash } from 'node:crypto'
import type { Digest } from '../merge/key-table.ts'
import type { BucketEntry } from '../merge/ports.ts'
import type { Stamp } from '../merge/stamp.ts'

export function digestOf({ key, value }: Pick<BucketEntry, 'key' | 'value'>, { ts, node }: Stamp): Digest {
  // Keys and node names contain no line breaks, so this encoding is unambiguous.
  const head = Buffer.from(`${key}\n${ts}\n${node}\n${value === undefined ? 'deleted' : 'value'}\n`)
  // A string is much cheaper to allocate than a buffer of its own.
  const bytes = hash('sha1', value === undefined ? head : Buffer.concat([head, value]), 'binary')
  return [uint32At(bytes, 0), uint32At(bytes, 4)]
}

/** Reads a little-endian integer from a string with one byte per character. */
function uint32At(bytes: string, at: number): number {
  let integer = 0
  for (let i = at + 3; i >= at; i -= 1) integer = 256 * integer + bytes.charCodeAt(i)
  return integer
}

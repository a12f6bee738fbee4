/** Hashes an entry and its stamp. Sites use these digests to compare their buckets. */
import { hash } from 'node:crypto'
import type { Digest } from '../merge/key-table.ts'
import type { BucketEntry } from '../merge/ports.ts'
import type { Stamp } from '../merge/stamp.ts'

export function digestOf({ key, value }: Pick<BucketEntry, 'key' | 'value'>, { ts, node }: Stamp): Digest {
  // Keys and node names contain no line breaks, so this encoding is unambiguous.
  const head = Buffer.from(`${key}\n${ts}\n${node}\n${value === undefined ? 'deleted' : 'value'}\n`)
  const bytes = hash('sha1', value === undefined ? head : Buffer.concat([head, value]), 'buffer')
  return [bytes.readUInt32LE(0), bytes.readUInt32LE(4)]
}

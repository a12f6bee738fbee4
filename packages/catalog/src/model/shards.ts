/**
 * The catalog is sharded across 256 documents. Documents are compacted and compared as a whole, which for one document
 * of 1,000,000 entries would take seconds and hundreds of megabytes. With 256 it takes milliseconds, and the combined
 * versions are still small. The shard count is part of the format and must be the same on all nodes.
 */
import { hash } from 'node:crypto'
import type { EntryKey } from './kinds.ts'

/** Two hexadecimal digits. */
export type Shard = string

const PREFIX = 'catalog/'

export const shards: readonly Shard[] = Array.from({ length: 256 }, (_, i) => i.toString(16).padStart(2, '0'))

/**
 * Returns an entry's shard: the first byte of the SHA-256 hash of `kind:id`, in hexadecimal. A batch is faster the
 * fewer shards it spans.
 */
export function shardOf({ kind, id }: EntryKey): string {
  return shards[hash('sha256', `${kind}:${id}`, 'binary').charCodeAt(0)] as Shard
}

export function documentOf(shard: Shard): string {
  return PREFIX + shard
}

export const documents: readonly string[] = shards.map(documentOf)

/** The pattern of the catalog's placement rule. */
export const PATTERN: string = `${PREFIX}*`

/** Returns the shard that a document holds, or undefined if the document is not part of the catalog. */
export function shardIn(document: string): Shard | undefined {
  const shard = document.slice(PREFIX.length)
  return document.startsWith(PREFIX) && /^[0-9a-f]{2}$/.test(shard) ? shard : undefined
}

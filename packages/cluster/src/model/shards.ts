/**
 * The number of documents that records are sharded across. Nodes compact, compare and send whole documents, which would
 * briefly block a node if one document held 100,000 VMs. Part of the format: all nodes must use the same value.
 */
export const SHARDS = 32

const FNV_OFFSET = 0x811c9dc5
const FNV_PRIME = 0x01000193

/** FNV-1a over the UTF-16 units of an id. */
export function shardOf(id: string): number {
  let hash = FNV_OFFSET
  for (let i = 0; i < id.length; i += 1) hash = Math.imul(hash ^ id.charCodeAt(i), FNV_PRIME)
  return (hash >>> 0) % SHARDS
}

export function shardName(prefix: string, shard: number): string {
  return `${prefix}/${String(shard).padStart(2, '0')}`
}

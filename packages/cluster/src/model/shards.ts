import { fnv1a } from '@joinery/core/internal'

/**
 * The number of documents that records are sharded across. Nodes compact, compare and send whole documents, which would
 * briefly block a node if one document held 100,000 VMs. Part of the format: all nodes must use the same value.
 */
export const SHARDS = 32

/** Returns the number of the shard that stores a record. It is a hash of the id, and the same on all nodes. */
export function shardOf(id: string): number {
  return fnv1a(id) % SHARDS
}

export function shardName(prefix: string, shard: number): string {
  return `${prefix}/${String(shard).padStart(2, '0')}`
}

export const NODES_DOCUMENT = 'nodes'

/** The documents of machines. They are the only ones that a placement rule applies to. */
export const vmDocuments: readonly string[] = Array.from({ length: SHARDS }, (_, shard) => shardName('vms', shard))
export const VM_PATTERN = 'vms/*'

export function vmDocumentOf(id: string): string {
  return vmDocuments[shardOf(id)] as string
}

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

/** The documents of one kind of record. */
export interface Division {
  readonly documents: Iterable<string>
  documentOf(id: string): string
}

export function inShards(prefix: string): Division & { readonly documents: readonly string[] } {
  const documents = Array.from({ length: SHARDS }, (_, shard) => shardName(prefix, shard))
  return { documents, documentOf: (id) => documents[shardOf(id)] as string }
}

export function inOneDocument(name: string): Division {
  return { documents: [name], documentOf: () => name }
}

export const NODES_DOCUMENT = 'nodes'
export const assignmentShards: ReturnType<typeof inShards> = inShards('assignments')

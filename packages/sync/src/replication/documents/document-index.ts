/**
 * Indexes a node's replicas by name and digest item, and maintains their digest: a root hash and a sketch for finding
 * differences. A deleted document is evicted to `DeletedIndex` when it leaves memory, and restored on demand.
 */
import { Digest } from '../digest/digest.ts'
import { type Hash64, type HashKey, hashText, sameHash } from '../hash64.ts'
import type { IncarnationKey } from '../messages/messages.ts'
import type { BlockedBytes } from './blocked-changes.ts'
import { DeletedIndex } from './deleted-index.ts'
import { DocumentReplica, keyOfName, nameOfKey } from './replica.ts'

/** Number of `DeletedIndex` entries that use as much memory as one replica. */
const DELETED_PER_REPLICA = 4

export class DocumentIndex {
  readonly #hashKey: HashKey
  readonly #blocked: BlockedBytes
  readonly #byName = new Map<string, DocumentReplica>()
  /** Replicas with durable content, by digest item. */
  readonly #byItem = new Map<string, DocumentReplica>()
  readonly #deleted = new DeletedIndex()
  /** The digest of the documents that all nodes store. */
  common: Digest = new Digest(() => this.#items())
  /** The epoch of new replicas. It changes whenever the cluster removes tombstones. */
  epoch = 0
  #digestOf = (_key: IncarnationKey): Digest => this.common

  constructor(hashKey: HashKey, blockedBytesMax: number) {
    this.#hashKey = hashKey
    this.#blocked = { sum: 0, max: blockedBytesMax }
  }

  /** Divides all documents among new, empty digests, one of which is `common`. */
  divide(common: Digest, digestOf: (key: IncarnationKey) => Digest): void {
    this.common = common
    this.#digestOf = digestOf
    for (const { key, digestItem } of this.#byItem.values()) digestOf(key).add(digestItem as Hash64)
    for (const item of this.#deleted.items()) digestOf(keyOfName(this.#deleted.nameOf(item) as string)).add(item)
  }

  /** Number of documents with durable content, including deleted ones. */
  get count(): number {
    return this.#byItem.size + this.#deleted.size
  }

  /** Capacity in use, measured in replicas. Includes replicas with no durable content yet. */
  get held(): number {
    return this.#byName.size + Math.ceil(this.#deleted.size / DELETED_PER_REPLICA)
  }

  get sizes(): { readonly replicas: number; readonly evicted: number; readonly blockedBytes: number } {
    return { replicas: this.#byName.size, evicted: this.#deleted.size, blockedBytes: this.#blocked.sum }
  }

  *#items(): Iterable<Hash64> {
    for (const replica of this.#byItem.values()) yield replica.digestItem as Hash64
    yield* this.#deleted.items()
  }

  /** Returns the replicas with durable content, excluding evicted ones. */
  listed(): IterableIterator<DocumentReplica> {
    return this.#byItem.values()
  }

  /** Returns up to `max` documents of the common digest that are not in `except`. */
  others(except: ReadonlySet<DocumentReplica>, max: number): DocumentReplica[] {
    const others: DocumentReplica[] = []
    for (const item of this.common.items()) {
      if (others.length >= max) break
      const replica = this.ofItem(item) as DocumentReplica
      if (!except.has(replica)) others.push(replica)
    }
    return others
  }

  *keys(): Iterable<IncarnationKey> {
    for (const { key } of this.#byItem.values()) yield key
    for (const name of this.#deleted.names()) yield keyOfName(name)
  }

  /** The number of deleted incarnations with durable content. */
  get deletedCount(): number {
    return this.#deleted.size + this.#deletedReplicas().length
  }

  deletedNames(): string[] {
    return [...this.#deleted.names(), ...this.#deletedReplicas()]
  }

  #deletedReplicas(): string[] {
    const names: string[] = []
    for (const { name, isDeleted } of this.#byItem.values()) if (isDeleted) names.push(name)
    return names
  }

  all(): IterableIterator<DocumentReplica> {
    return this.#byName.values()
  }

  /** Finds a replica, restoring it from `DeletedIndex` if it was evicted. The caller must load its content. */
  find(key: IncarnationKey): DocumentReplica | undefined {
    const name = nameOfKey(key)
    return this.#byName.get(name) ?? this.#reload(name)
  }

  /** Like `find`, but does not restore evicted replicas. */
  peek(key: IncarnationKey): DocumentReplica | undefined {
    return this.named(nameOfKey(key))
  }

  named(name: string): DocumentReplica | undefined {
    return this.#byName.get(name)
  }

  isEvicted(key: IncarnationKey): boolean {
    return this.#deleted.has(nameOfKey(key))
  }

  /** Returns an incarnation's digest item without restoring it. */
  itemOf(key: IncarnationKey): Hash64 | undefined {
    const name = nameOfKey(key)
    return this.#byName.get(name)?.digestItem ?? this.#deleted.itemOf(name)
  }

  ofItem(item: Hash64): DocumentReplica | undefined {
    const name = this.#deleted.nameOf(item)
    return name === undefined ? this.#byItem.get(hashText(item)) : this.#reload(name)
  }

  #reload(name: string): DocumentReplica | undefined {
    const item = this.#deleted.take(name)
    if (item === undefined) return undefined
    const replica = this.create(keyOfName(name))
    replica.note('found-deleted')
    replica.digestItem = item
    this.#byItem.set(hashText(item), replica)
    return replica
  }

  /** Drops a deleted document from memory, keeping only its name and digest item. */
  evict(replica: DocumentReplica): void {
    const { digestItem: listed, name } = replica
    if (listed === undefined) return
    this.#byName.delete(name)
    this.#byItem.delete(hashText(listed))
    this.#deleted.add(name, listed)
  }

  /** Adds a deleted document, using the digest item read from the store. */
  restoreDeleted(key: IncarnationKey, item: Hash64): void {
    this.#deleted.add(nameOfKey(key), item)
    this.#digestOf(key).add(item)
  }

  create(key: IncarnationKey): DocumentReplica {
    const replica = new DocumentReplica(
      { document: key.document, incarnation: key.incarnation },
      this.#hashKey,
      this.#blocked,
    )
    replica.epoch = this.epoch
    this.#byName.set(replica.name, replica)
    return replica
  }

  /** Updates the digest after a replica's write became durable. Private replicas are excluded. */
  update(replica: DocumentReplica): void {
    if (replica.isPrivate) return
    const item = replica.item()
    if (replica.digestItem !== undefined) {
      if (sameHash(replica.digestItem, item)) return
      this.removeFromDigest(replica)
    }
    replica.digestItem = item
    this.#byItem.set(hashText(item), replica)
    this.#digestOf(replica.key).add(item)
  }

  removeFromDigest(replica: DocumentReplica): void {
    const { digestItem: listed } = replica
    if (listed === undefined) return
    replica.digestItem = undefined
    this.#byItem.delete(hashText(listed))
    this.#digestOf(replica.key).remove(listed)
  }

  forget(replica: DocumentReplica): void {
    this.removeFromDigest(replica)
    replica.blocked.clear()
    if (this.#byName.get(replica.name) === replica) this.#byName.delete(replica.name)
  }
}

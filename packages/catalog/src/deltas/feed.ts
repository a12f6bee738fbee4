/** Pages through a consumer's unacknowledged deltas, shard by shard, in causal order. */
import { CoreError, openChange, type SchemaDoc, type VersionVector } from '@joinery/core'
import { CatalogError } from '../errors.ts'
import { type Shard, shards } from '../model/shards.ts'
import type { ChangeRange, ChangeSet } from './change-set.ts'
import type { Consumer } from './consumers.ts'
import type { Delta } from './delta.ts'
import { changeName, deltasOf, readCatalogChange, stateOf } from './describe.ts'

export interface ShardDocument {
  readonly doc: SchemaDoc
  /** The counter of this node's last durable change. Later changes must not be sent yet. */
  readonly ownDurable: number
  /** Returns the changes after `version`, or undefined if they have been compacted into a snapshot. */
  changesSince(version: VersionVector): readonly Uint8Array[] | undefined
}

/** One page of the delta feed. */
export interface DeltaPage {
  /** Deltas that the consumer has not acknowledged yet. */
  readonly deltas: readonly Delta[]
  /** The version to send back to acknowledge this page and the previous ones. */
  readonly version: number
  /** Absent on the last page. */
  readonly cursor?: string
}

export interface FeedOptions {
  readonly document: (shard: Shard) => ShardDocument | undefined
  readonly limit: number
  /** Maximum deltas returned for one change: as many as a node accepts in one request. May exceed `limit`. */
  readonly changeDeltasMax: number
  readonly bytesMax: number
  readonly cursor?: string | undefined
}

/** Reads a page of deltas, starting a new chain of pages if there is no cursor. Throws `CATALOG_CURSOR_INVALID`. */
export function readFeed(consumer: Consumer, { document, cursor, ...limits }: FeedOptions): DeltaPage {
  const from = cursor === undefined ? undefined : readCursor(cursor)
  const page = new PageWriter(limits)
  for (const shard of shards) {
    if (from !== undefined && shard < from.shard) continue
    const found = document(shard)
    if (found === undefined) continue
    const after = shard === from?.shard ? from.change : undefined
    if (!page.add(pendingOf(shard, found, consumer.acknowledged), shard, after)) break
  }
  if (from === undefined) consumer.startChain()
  const version = consumer.returned(page.changes)
  return { deltas: page.deltas, version, ...(page.next !== undefined && { cursor: page.next }) }
}

/** A change or shard snapshot that the consumer has not acknowledged. */
interface Pending {
  readonly name: string
  readonly range: ChangeRange
  readonly deltas: () => readonly Delta[]
}

type PageLimits = Pick<FeedOptions, 'limit' | 'changeDeltasMax' | 'bytesMax'>

class PageWriter {
  readonly deltas: Delta[] = []
  readonly changes = new Map<string, ChangeRange>()
  next: string | undefined
  readonly #limits: PageLimits
  #bytes = 0
  #last: { readonly shard: Shard; readonly change: string } | undefined

  constructor(limits: PageLimits) {
    this.#limits = limits
  }

  /** Adds pending changes to the page. Returns false if the page fills up before all have been added. */
  add(pending: readonly Pending[], shard: Shard, after: string | undefined): boolean {
    const from = after === undefined ? 0 : pending.findIndex(({ name }) => name === after) + 1
    for (const { name, range, deltas } of pending.slice(from)) {
      // Each delta contains the whole change, so truncating the list loses nothing.
      const some = deltas().slice(0, this.#limits.changeDeltasMax)
      if (this.#last !== undefined && this.#isFullFor(some.length)) {
        this.next = writeCursor(this.#last)
        return false
      }
      this.deltas.push(...some)
      for (const { bytes } of some) this.#bytes += bytes.length
      this.changes.set(name, range)
      this.#last = { shard, change: name }
    }
    return true
  }

  /** All deltas of a change are on one page, so that they are acknowledged together. */
  #isFullFor(count: number): boolean {
    const { limit, bytesMax } = this.#limits
    return this.deltas.length + count > limit || this.#bytes >= bytesMax
  }
}

function pendingOf(shard: Shard, document: ShardDocument, acknowledged: ChangeSet): Pending[] {
  const { doc, ownDurable } = document
  const vector = acknowledged.vector(shard)
  // Compare versions first, because reading a log is slow and most shards have nothing pending.
  if (['before', 'equal'].includes(doc.version().compare(vector))) return []
  const changes = document.changesSince(vector)
  const own = doc.actor.id
  if (changes === undefined) {
    // Do not send the shard's snapshot until all local changes in it are durable.
    if (doc.known(own) > ownDurable) return []
    const state = stateOf(shard, doc)
    return [{ name: state.change, range: { shard, clock: state.clock }, deltas: () => [state] }]
  }
  const pending: Pending[] = []
  for (const bytes of changes) {
    const { header } = openChange(bytes)
    const { actor, first, length } = header
    const last = first + length - 1
    if ((actor === own && last > ownDurable) || acknowledged.has(shard, actor, first)) continue
    pending.push({
      name: changeName(shard, header),
      range: { shard, actor, first, last },
      deltas: () => described(bytes),
    })
  }
  return pending
}

/** Converts a change to deltas. Returns an empty list if it is not a valid catalog change. */
function described(bytes: Uint8Array): readonly Delta[] {
  try {
    return deltasOf(readCatalogChange(bytes))
  } catch (error) {
    if (error instanceof CatalogError || error instanceof CoreError) return []
    throw error
  }
}

function writeCursor({ shard, change }: { readonly shard: Shard; readonly change: string }): string {
  return Buffer.from(JSON.stringify([shard, change])).toString('base64url')
}

function readCursor(text: string): { readonly shard: Shard; readonly change: string } {
  try {
    const [shard, change] = JSON.parse(Buffer.from(text, 'base64url').toString()) as unknown[]
    if (shards.includes(shard as Shard) && typeof change === 'string') return { shard: shard as Shard, change }
  } catch {
    // Rejected below.
  }
  throw new CatalogError('CATALOG_CURSOR_INVALID', 'invalid cursor: expected one returned by GET /crdt/delta')
}

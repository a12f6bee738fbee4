/**
 * Stores kept versions in numbered slots, each a hidden companion document. A slot's attributes describe the version,
 * and its last log entry is the snapshot. Slots are reused, because a store keeps every head forever. Each write checks
 * the slot's expected version, so servers that share a store need no lock.
 */
import { actorId, Doc, HybridClock, replicaId } from '@joinery/core'
import {
  blocksOf,
  DamagedRecordError,
  type DocumentHead,
  type DocumentKey,
  type NewEntry,
  readContent,
  type Store,
  StoreError,
} from '@joinery/sync'
import { companionPrefix, companionTenant, pages } from '@joinery/sync/internal'
import { Arrivals } from '../../documents/arrivals.ts'
import { documentAttributes, writeEntryAttributes } from '../../documents/attributes.ts'
import { writeSnapshotAttributes } from '../../documents/snapshot-attributes.ts'
import { keptAfterRepair } from './repaired-slots.ts'
import type { Checkpoint, Exported, Kept, Named } from './thinning.ts'

export interface Slot<K extends Kept = Kept> {
  readonly head: DocumentHead
  readonly kept: K
}

/** All of a document's slots (hidden documents that each hold one saved version), across incarnations. */
export interface Shelf {
  readonly key: DocumentKey
  readonly used: readonly Slot[]
  readonly free: readonly DocumentHead[]
  /** Every readable head by id, including deleted slots and companion documents in unknown formats. */
  readonly heads: ReadonlyMap<string, DocumentHead>
  readonly damage: readonly DamagedRecordError[]
}

/** A slot's metadata. `kept` is valid only at version `at`, since a repair adds a version and may lose content. */
interface SlotAttributes {
  readonly slot?: { readonly format: number; readonly at: number; readonly kept?: Kept }
}

export interface SlotsOptions {
  readonly store: Store
  readonly nowMs: () => number
  /** Called with the change in a tenant's stored bytes, which may be negative. */
  readonly onResized?: (tenant: string, bytes: number) => void
}

const FORMAT = 1
const PAGE = 1_000

export const isNamed = (slot: Slot): slot is Slot<Named> => 'name' in slot.kept
export const isUnnamed = (slot: Slot): slot is Slot<Checkpoint> => !isNamed(slot)
export const isExported = (slot: Slot): slot is Slot<Exported> => 'exported' in slot.kept

/** Returns the used slots that belong to the head's incarnation. */
export function slotsOf({ used }: Shelf, head: DocumentHead): readonly Slot[] {
  return used.filter((slot) => slot.head.incarnation === head.incarnation)
}

const slotAttributes = (head: DocumentHead) => (JSON.parse(head.attributes) as SlotAttributes).slot

const reader = () => ({ id: actorId(replicaId('reader'), new Uint8Array(12)), clock: new HybridClock(() => 0) })

export class Slots {
  readonly #options: SlotsOptions

  constructor(options: SlotsOptions) {
    this.#options = options
  }

  async read(key: DocumentKey): Promise<Shelf> {
    const damage: DamagedRecordError[] = []
    const heads = new Map<string, DocumentHead>()
    const onDamaged = (error: DamagedRecordError): void => void damage.push(error)
    const listing = { prefix: companionPrefix(key.id), deleted: true, limit: PAGE, onDamaged }
    for await (const page of pages(listing, (next) =>
      this.#options.store.documents(companionTenant(key.tenant), next),
    )) {
      for (const head of page.items) heads.set(head.key.id, head)
    }
    const [used, free]: [Slot[], DocumentHead[]] = [[], []]
    for (const head of heads.values()) {
      const slot = slotAttributes(head)
      const isRepaired = documentAttributes(head).repairedAt === head.version - 1
      if (head.deleted || (slot === undefined ? !isRepaired : slot.format !== FORMAT)) continue
      try {
        const described = slot?.at === head.version ? slot.kept : undefined
        const kept = isRepaired ? await keptAfterRepair(this.#options.store, head, slot) : described
        if (kept === undefined) free.push(head)
        else used.push({ head, kept })
      } catch (error) {
        if (!(error instanceof DamagedRecordError)) throw error
        damage.push(error)
      }
    }
    return { key, used, free, heads, damage }
  }

  /** The snapshot in a slot. Throws `STORE_CONFLICT` if the slot has changed since it was read. */
  async snapshot({ head }: Slot): Promise<Uint8Array> {
    const content = await readContent(this.#options.store, head)
    const bytes = content && blocksOf(content).at(-1)
    const now = await this.#options.store.head(head.key)
    if (bytes !== undefined && now?.version === head.version) return bytes
    throw new StoreError('STORE_CONFLICT', 'a saved version was removed while being read: retry the request')
  }

  async load(slot: Slot): Promise<Doc> {
    return Doc.load(await this.snapshot(slot), { actor: reader() })
  }

  /** Stores a version in the first vacant slot. Throws `STORE_CONFLICT` if another server has taken that slot. */
  async add(shelf: Shelf, owner: DocumentHead, kept: Kept, snapshot: Uint8Array): Promise<void> {
    const { incarnation } = owner
    const { key, head } = vacantSlot(shelf, incarnation)
    const expectedVersion = head?.version ?? 0
    const isBegun = head?.deleted === false
    const { type } = documentAttributes(owner)
    const base = isBegun ? documentAttributes(head).base : expectedVersion
    await this.#options.store.commit({
      key,
      expectedVersion,
      kind: isBegun ? 'append' : 'begin',
      incarnation,
      attributes: JSON.stringify({ type, base, slot: { format: FORMAT, at: expectedVersion + 1, kept } }),
      entries: [this.#entry(snapshot)],
    })
    this.#options.onResized?.(owner.key.tenant, snapshot.length)
  }

  /** Replaces a saved version's metadata. Throws `STORE_CONFLICT` after a concurrent write. */
  async describe({ head }: Slot, kept: Kept): Promise<void> {
    const { key, version, incarnation } = head
    const attributes = attributesOf(head, { at: version, kept })
    await this.#options.store.commit({
      key,
      expectedVersion: version,
      kind: 'append',
      incarnation,
      attributes,
      entries: [],
    })
  }

  /** Removes a saved version's metadata, then its content. Returns the slot's new head. Throws `STORE_CONFLICT`. */
  async clear({ tenant }: DocumentKey, head: DocumentHead): Promise<DocumentHead> {
    const { store, onResized } = this.#options
    const { key, incarnation } = head
    const empty = new Doc({ actor: reader(), incarnation })
    const [version, bytes] = [head.version + 1, empty.snapshot()]
    const attributes = attributesOf(head, { at: version })
    const entries = [this.#entry(bytes)]
    await store.commit({ key, expectedVersion: head.version, kind: 'append', incarnation, attributes, entries })
    const snapshot = { version, incarnation, bytes, attributes: writeSnapshotAttributes(empty, new Arrivals()) }
    await store.compact(key, snapshot, version)
    onResized?.(tenant, -(slotAttributes(head)?.kept?.bytes ?? 0))
    return { ...head, version, attributes, snapshotVersion: version, compactedVersion: version }
  }

  /** Deletes a slot. It is cleared first, because a store keeps the attributes of deleted documents. */
  async end(owner: DocumentKey, head: DocumentHead): Promise<void> {
    const { key, version, incarnation } = isClear(head) ? head : await this.clear(owner, head)
    const entries = [this.#entry(new Doc({ actor: reader(), incarnation }).snapshot())]
    await this.#options.store.commit({ key, expectedVersion: version, kind: 'end', incarnation, entries })
  }

  /** Creates a log entry without an author: an erasure rewrites only the heads of slots. */
  #entry(change: Uint8Array): NewEntry {
    const time = new Date(this.#options.nowMs()).toISOString()
    return { change, attributes: writeEntryAttributes({ node: 'server', time, op: { type: 'none' } }) }
  }
}

/** Returns the version metadata in a slot's head: `empty` for an empty slot, undefined if a repair lost it. */
export function describedBy(head: DocumentHead): Kept | 'empty' | undefined {
  const slot = slotAttributes(head)
  return slot?.format === FORMAT ? (slot.kept ?? 'empty') : undefined
}

/** Returns whether `clear` completed on a slot and nothing has been stored in it since. */
export function isClear(head: DocumentHead): boolean {
  const slot = slotAttributes(head)
  return slot?.format === FORMAT && slot.kept === undefined && head.compactedVersion === head.version
}

function attributesOf(head: DocumentHead, slot: { readonly at: number; readonly kept?: Kept }): string {
  const { type, base } = documentAttributes(head)
  return JSON.stringify({ type, base, slot: { format: FORMAT, ...slot } })
}

/** Returns the first vacant slot. Concurrent servers choose the same one, so only one of their commits succeeds. */
function vacantSlot(
  { key: owner, heads, damage }: Shelf,
  incarnation: string,
): { readonly key: DocumentKey; readonly head: DocumentHead | undefined } {
  for (let number = 0; ; number += 1) {
    const id = companionPrefix(owner.id) + number
    const head = heads.get(id)
    if (damage.some(({ record }) => record.id === id)) continue
    // The store does not allow a deleted slot to be reused for the same incarnation.
    const isSame = head?.incarnation === incarnation
    if (head === undefined || (head.deleted ? !isSame : isSame && isClear(head))) {
      return { key: { tenant: companionTenant(owner.tenant), id }, head }
    }
  }
}

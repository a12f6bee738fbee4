/**
 * Tracks the damaged documents that this server has found. If no content is lost, a document is repaired at once.
 * Otherwise it is left unchanged and not served until a device resends the lost data or an operator accepts the loss.
 */
import type { ActorId } from '@joinery/core'
import type { DamagedRecordError, DocumentHead, DocumentKey, Store } from '@joinery/sync'
import { isCompanionTenant, ownerOf } from '@joinery/sync/internal'
import type { ServiceContext } from '../documents/context.ts'
import { nameOf } from '../documents/document-name.ts'
import { RecoveryTurn } from '../documents/recovery.ts'
import type { DocumentRegistry } from '../documents/registry.ts'
import { unlessDamaged } from '../documents/watched-store.ts'
import { announceDamage, onDamageAnnounced } from './announce.ts'
import { copyOf, isUsable, type LastCopy, salvageWith } from './last-copy.ts'
import { type Remains, readRemains } from './remains.ts'
import { REPAIR_NODE, type Repair, repair } from './repair.ts'
import { missingOf, type Salvage } from './salvage.ts'
import { DAMAGED } from './stand-in.ts'

interface DamagedDocumentsOptions extends ServiceContext {
  /** The store without damage reporting, because the documents read here are already known to be damaged. */
  readonly store: Store
  readonly registry: DocumentRegistry
}

export interface Damage {
  readonly error: DamagedRecordError
  readonly key: DocumentKey
  readonly turn: RecoveryTurn
  /** The in-memory copy of the document, kept until its content is stored. */
  copy?: LastCopy | undefined
  /** Whether a check of the damage is running or waiting for the document's lock. */
  isQueued?: boolean
  /** Whether an owner's device has followed another log, as it has after a restore. */
  hasForeignPosition?: boolean
  /** The result of examining the document. Absent if it has not been examined yet. */
  found?: Found | undefined
}

interface Found {
  readonly atMs: number
  readonly head: DocumentHead | undefined
  /** The highest counter of each actor in the intact records. */
  readonly known: ReadonlyMap<string, number>
  readonly missing: ReadonlyMap<ActorId, number>
  /** Whether an earlier recovery may already have restored the lost data, leaving nothing for devices to add. */
  readonly isRefilled: boolean
}

/** As much of a damaged document as the store and memory still have. */
export interface Rebuilt extends Pick<Repair, 'knownHead' | 'knownVersion'> {
  readonly remains: Remains
  readonly content: Salvage | undefined
}

/** The maximum number of damaged documents tracked. An evicted one is detected again on the next read. */
const DAMAGED_MAX = 10_000

/** A damaged document is read again after this time, in case the read error was transient. */
const EXAMINE_AGAIN_MS = 60_000

export class DamagedDocuments {
  readonly #options: DamagedDocumentsOptions
  readonly #damaged = new Map<string, Damage>()

  constructor(options: DamagedDocumentsOptions) {
    this.#options = options
  }

  /** Logs and counts damage found by a read, examines the document in the background and notifies other servers. */
  noticed(error: DamagedRecordError): void {
    const { record } = error
    if (record.type === 'value' || record.type === 'receipt') this.#report(error)
    else this.#note(error, { tenant: record.tenant, id: record.id }, () => announceDamage(this.#options.store, record))
  }

  /** Handles damage announced by other processes. Returns a function that unsubscribes. */
  watch(): () => void {
    return onDamageAnnounced(this.#options.store, (error) => {
      this.#note(error, { tenant: error.record.tenant ?? '', id: error.record.id })
    })
  }

  #report(error: DamagedRecordError): void {
    this.#options.observer?.damaged?.(error.record.type)
    this.#options.onWarning?.(`${error.message}; run joinery verify for repair instructions`, error)
  }

  #note(error: DamagedRecordError, key: DocumentKey, announce?: () => Promise<void>): void {
    const known = this.#damaged.get(nameOf(key))
    if (known === undefined) this.#report(error)
    else if (known.isQueued || (known.found !== undefined && !this.#isStale(known))) return
    const damage = known ?? this.#remember({ error, key, turn: new RecoveryTurn() })
    // Copy now, because the failing request is about to evict the document from memory.
    damage.copy ??= copyOf(this.#options.registry.peek(key))
    void this.#examineSoon(damage, announce)
  }

  #remember(damage: Damage): Damage {
    if (this.#damaged.size >= DAMAGED_MAX) {
      const oldest = [...this.#damaged.values()].find(({ copy }) => copy === undefined)
      if (oldest !== undefined) this.#damaged.delete(nameOf(oldest.key))
    }
    this.#damaged.set(nameOf(damage.key), damage)
    return damage
  }

  /** Examines the document under its lock. Calls `announce` if this server cannot repair it. */
  async #examineSoon(damage: Damage, announce?: () => Promise<void>): Promise<void> {
    const { registry, onWarning } = this.#options
    const { key } = damage
    damage.isQueued = true
    damage.found = undefined
    try {
      await registry.locked(key, () => this.#examine(key))
      if (this.#damaged.has(nameOf(key))) await announce?.()
    } catch (cause) {
      onWarning?.(`${shown(key)} is damaged, and could not be examined`, cause)
    } finally {
      damage.isQueued = false
    }
  }

  /** Retries storing the in-memory copies of damaged documents, because only this server has those copies. */
  async sweep(): Promise<void> {
    const unsaved = [...this.#damaged.values()].filter(({ copy }) => copy !== undefined)
    for (const damage of unsaved) await this.#examineSoon(damage)
  }

  #isStale({ found }: Damage): boolean {
    return found !== undefined && this.#options.nowMs() - found.atMs > EXAMINE_AGAIN_MS
  }

  /** Repairs the document if no content would be lost. The caller must hold the document's lock. */
  async #examine(key: DocumentKey): Promise<void> {
    const { registry, nowMs } = this.#options
    const damage = this.#damaged.get(nameOf(key))
    if (damage === undefined) return
    await this.withRebuilt(key, async (rebuilt) => {
      const { remains, content } = rebuilt
      const isComplete = content === undefined || content.isComplete
      if (isComplete && (await this.repair(rebuilt, { node: REPAIR_NODE }))) return
      await this.#saveCopy(damage, remains)
      const known = new Map(content?.doc.version().entries())
      const missing = content ? missingOf(content) : new Map()
      damage.found = { atMs: nowMs(), head: remains.head, known, missing, isRefilled: content?.isRefilled === true }
      registry.drop(key)
      registry.live(key)?.feed.end('unavailable', DAMAGED)
    })
  }

  #rebuild(remains: Remains): Rebuilt {
    const { registry, store } = this.#options
    const damage = this.#damaged.get(nameOf(remains.key))
    const copy = copyOf(registry.peek(remains.key)) ?? damage?.copy
    if (damage !== undefined) damage.copy = copy
    // If the stored head is lost, the in-memory head is known to be current only if the store is not shared.
    const isLast = store.watch === undefined && copy !== undefined && copy.head.version >= remains.version
    const knownHead = isLast ? copy.head : undefined
    return { remains, content: salvageWith(remains, copy), knownHead, knownVersion: copy?.head.version }
  }

  /** Saves an outdated in-memory copy as the snapshot of its version. The log is left unchanged. */
  async #saveCopy(damage: Damage, remains: Remains): Promise<void> {
    const { copy } = damage
    const { key, head } = remains
    if (copy !== undefined && isUsable(copy, remains)) {
      // The store rejects a snapshot if the head is missing or a newer snapshot exists.
      if (head === undefined || copy.head.version < head.snapshotVersion) return
      await this.#options.store.compact(key, copy.snapshot, head.compactedVersion)
    }
    damage.copy = undefined
  }

  /**
   * Acquires the document's cross-server write lock, and runs `task` if the document is still damaged. The caller must
   * hold this server's lock on the document.
   */
  async withRebuilt(key: DocumentKey, task: (rebuilt: Rebuilt) => Promise<void>): Promise<void> {
    const { store } = this.#options
    const endTurn = await store.turn?.(key)
    try {
      // Ignore damaged tombstones on a shared store: the repair is an import, which overwrites concurrent commits.
      const remains = await readRemains(store, key, store.watch === undefined)
      if (remains === undefined) this.#damaged.delete(nameOf(key))
      else await task(this.#rebuild(remains))
    } finally {
      endTurn?.()
    }
  }

  /** Stores a rebuilt document, within `withRebuilt`. Resolves to false if too little of it survives. */
  async repair(
    { remains, ...kept }: Rebuilt,
    how: Pick<Repair, 'node' | 'arrived' | 'arrivedBy' | 'closed'>,
  ): Promise<boolean> {
    const { store, registry, nowMs, observer, hooks, onWarning } = this.#options
    const { key } = remains
    const head = await repair(store, remains, { ...kept, ...how, nowMs: nowMs() })
    if (head === undefined) return false
    registry.drop(key)
    const isClosed = remains.head === undefined && kept.knownHead === undefined && !head.deleted
    const message = `${shown(key)} was repaired${isClosed ? `; ${lossOfHead(key)}` : ''}`
    onWarning?.(message, this.#damaged.get(nameOf(key))?.error)
    this.#damaged.delete(nameOf(key))
    observer?.repaired?.()
    registry.live(key)?.jump(head)
    hooks.notify('afterRepair', head)
    return true
  }

  /** Rebuilds a document from its intact records, discarding the damaged ones. Resolves to true on success. */
  acceptLoss(key: DocumentKey): Promise<boolean> {
    return this.#options.registry.locked(key, async () => {
      let isIntact = true
      await this.withRebuilt(key, async (rebuilt) => {
        isIntact = await this.repair(rebuilt, { node: REPAIR_NODE })
      })
      return isIntact
    })
  }

  get isEmpty(): boolean {
    return this.#damaged.size === 0
  }

  /** Returns what is known of a document's damage, without reading the store. */
  peek(key: DocumentKey): Damage | undefined {
    return this.#damaged.get(nameOf(key))
  }

  /** Returns a document's damage, rechecking it if needed, because another server may have repaired it. */
  async current(key: DocumentKey): Promise<Damage | undefined> {
    const damage = this.#damaged.get(nameOf(key))
    if (damage === undefined) return undefined
    const head = await unlessDamaged(this.#options.store.head(key))
    const { found } = damage
    if (found === undefined || this.#isStale(damage) || head?.version !== found.head?.version) await this.#examine(key)
    return this.#damaged.get(nameOf(key))
  }
}

function lossOfHead({ tenant }: DocumentKey): string {
  if (isCompanionTenant(tenant)) return 'its name and version were lost, so it is listed as "Recovered after damage"'
  return 'its grants were lost, so access to it is closed: list such documents with joinery access closed'
}

function shown(key: DocumentKey): string {
  const { tenant, id } = ownerOf(key)
  const part = tenant === key.tenant ? '' : 'a saved version of '
  return `${part}the document ${JSON.stringify(id)} of tenant ${JSON.stringify(tenant)}`
}

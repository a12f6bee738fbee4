/**
 * Tracks the damaged documents that this server has found. If no content is lost, a document is repaired at once.
 * Otherwise it is left unchanged and not served until a device resends the lost data or an operator accepts the loss.
 */
import { type ActorId, isSnapshot } from '@joinery/core'
import {
  type DamagedRecordError,
  type DocumentHead,
  type DocumentKey,
  type From,
  type Opened,
  type Scheduler,
  type SessionLimits,
  SessionRefusal,
  type Store,
  type Submission,
  type Subscribe,
} from '@joinery/sync'
import { isCompanionTenant, ownerOf } from '@joinery/sync/internal'
import { audited, entryBy } from '../audit/audit.ts'
import { type Arrived, documentAttributes, grantsOf, suspendedOf } from '../documents/attributes.ts'
import { UNKNOWN } from '../documents/catch-up.ts'
import type { ServiceContext } from '../documents/context.ts'
import { nameOf } from '../documents/document-name.ts'
import { hasWritten, isServerActor, RecoveryTurn } from '../documents/recovery.ts'
import type { DocumentRegistry } from '../documents/registry.ts'
import type { RunActors } from '../documents/run-actor.ts'
import { unlessDamaged } from '../documents/watched-store.ts'
import type { Closed } from '../permissions/closing.ts'
import { denial } from '../permissions/permission.ts'
import { Rights, roleToRecover } from '../permissions/rights.ts'
import type { Gate } from '../policy/gate.ts'
import { judge } from '../policy/judge.ts'
import type { Caller } from '../types.ts'
import { announceDamage, onDamageAnnounced } from './announce.ts'
import { bringBack, lostBy, noteArrivals } from './brought-back.ts'
import { authorsLostInRestore, isForeignPosition } from './hidden-restore.ts'
import { copyOf, isUsable, type LastCopy, salvageWith } from './last-copy.ts'
import { type Remains, readRemains } from './remains.ts'
import { CLOSED, type Repair, repair } from './repair.ts'
import { missingOf, type Salvage } from './salvage.ts'
import { DAMAGED, standIn } from './stand-in.ts'

export interface DamagedDocumentsOptions extends ServiceContext {
  /** The store without damage reporting, because the documents read here are already known to be damaged. */
  readonly store: Store
  readonly registry: DocumentRegistry
  readonly actors: Pick<RunActors, 'of'>
  readonly gate: Gate
  readonly sessionLimits: SessionLimits
  readonly scheduler: Scheduler
}

interface Damage {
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

/** The maximum number of damaged documents tracked. An evicted one is detected again on the next read. */
const DAMAGED_MAX = 10_000

/** A damaged document is read again after this time, in case the read error was transient. */
const EXAMINE_AGAIN_MS = 60_000

/** The node id logged for repairs made without data from a device. */
export const REPAIR_NODE = 'repair'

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
    await this.#withRemains(key, async (remains) => {
      const how = this.#bestOf(remains)
      const { content } = how
      const isComplete = content === undefined || content.isComplete
      if (isComplete && (await this.#repair(remains, { ...how, node: REPAIR_NODE }))) return
      await this.#saveCopy(damage, remains)
      const known = new Map(content?.doc.version().entries())
      const missing = content ? missingOf(content) : new Map()
      damage.found = { atMs: nowMs(), head: remains.head, known, missing, isRefilled: content?.isRefilled === true }
      registry.drop(key)
      registry.live(key)?.feed.end('unavailable', DAMAGED)
    })
  }

  /** Rebuilds as much of a document as possible from the store and from memory. The caller holds its lock. */
  #bestOf(remains: Remains) {
    const { registry, store } = this.#options
    const damage = this.#damaged.get(nameOf(remains.key))
    const copy = copyOf(registry.peek(remains.key)) ?? damage?.copy
    if (damage !== undefined) damage.copy = copy
    // If the stored head is lost, the in-memory head is known to be current only if the store is not shared.
    const isLast = store.watch === undefined && copy !== undefined && copy.head.version >= remains.version
    const knownHead = isLast ? copy.head : undefined
    return { content: salvageWith(remains, copy), knownHead, knownVersion: copy?.head.version }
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

  /** Acquires the document's cross-server write lock, and runs `task` if the document is still damaged. */
  async #withRemains(key: DocumentKey, task: (remains: Remains) => Promise<void>): Promise<void> {
    const { store } = this.#options
    const endTurn = await store.turn?.(key)
    try {
      // Ignore damaged tombstones on a shared store: the repair is an import, which overwrites concurrent commits.
      const remains = await readRemains(store, key, store.watch === undefined)
      if (remains === undefined) this.#damaged.delete(nameOf(key))
      else await task(remains)
    } finally {
      endTurn?.()
    }
  }

  async #repair(remains: Remains, how: Omit<Repair, 'nowMs'>): Promise<boolean> {
    const { store, registry, nowMs, observer, hooks, onWarning } = this.#options
    const { key } = remains
    const head = await repair(store, remains, { ...how, nowMs: nowMs() })
    if (head === undefined) return false
    registry.drop(key)
    const isClosed = remains.head === undefined && how.knownHead === undefined && !head.deleted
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
      await this.#withRemains(key, async (remains) => {
        isIntact = await this.#repair(remains, { ...this.#bestOf(remains), node: REPAIR_NODE })
      })
      return isIntact
    })
  }

  /**
   * Opens a placeholder for a document that is known to be damaged; returns undefined for other documents. The caller
   * holds the document's lock. Throws `SessionRefusal` unless the device may have the lost data.
   */
  async open(caller: Caller, wanted: Pick<Subscribe, 'id' | 'from' | 'deflates'>): Promise<Opened | undefined> {
    const { store, permissions, registry, sessionLimits: limits, scheduler } = this.#options
    const { tenant } = caller
    const key = { tenant, id: wanted.id }
    const damage = this.#damaged.size === 0 ? undefined : await this.#current(key)
    if (damage === undefined) return undefined
    const { head } = damage.found ?? {}
    const permission = permissions.of(caller, key.id, head === undefined ? CLOSED : grantsOf(head))
    const reason = head && denial(permission, 'reader')
    if (reason !== undefined) throw new SessionRefusal('permission_denied', reason)
    // Clients that use an older protocol version cannot resend lost data.
    const mayRecover = wanted.deflates !== undefined && denial(permission, roleToRecover(true)) === undefined
    if (!mayRecover || !mayHelp(wanted.from, damage, scheduler.nowMs())) {
      throw new SessionRefusal('unavailable', DAMAGED, { retryAfterMs: limits.retryAfterMs })
    }
    if (head && isForeignPosition(wanted.from, head, store.identity.storeId)) damage.hasForeignPosition = true
    const take = (submission: Submission) => this.#take(key, submission)
    const document = standIn({ handle: registry.newHandle(), tenant, limits, scheduler, take })
    return { document, ...UNKNOWN, isLacking: true }
  }

  /** Returns a document's damage, rechecking it if needed, because another server may have repaired it. */
  async #current(key: DocumentKey): Promise<Damage | undefined> {
    const damage = this.#damaged.get(nameOf(key))
    if (damage === undefined) return undefined
    const head = await unlessDamaged(this.#options.store.head(key))
    const { found } = damage
    if (found === undefined || this.#isStale(damage) || head?.version !== found.head?.version) await this.#examine(key)
    return this.#damaged.get(nameOf(key))
  }

  /** Repairs a document from a device's snapshot, if that has the lost data. Throws `SessionRefusal`. */
  async #take(key: DocumentKey, submission: Submission): Promise<void> {
    const { gate, registry, permissions, limits, nowMs, audit } = this.#options
    const { payload, principal } = submission
    if (!isSnapshot(payload)) {
      throw new SessionRefusal('unavailable', DAMAGED, { retryAfterMs: this.#options.sessionLimits.retryAfterMs })
    }
    const [denied] = await judge(gate, key, { submission, changes: [payload] })
    if (denied !== undefined) throw denied
    const complete = async (remains: Remains): Promise<void> => {
      const { head } = remains
      const how = this.#bestOf(remains)
      const { content } = how
      if (content === undefined) return
      const permission = permissions.of(principal, key.id, head === undefined ? CLOSED : grantsOf(head))
      const reason = denial(permission, roleToRecover(true))
      if (reason !== undefined) throw new SessionRefusal('permission_denied', reason)
      const type = head === undefined ? 'doc' : documentAttributes(head).type
      const timeMaxMicros = (nowMs() + limits.clockDriftMsMax) * 1000
      const arrived = bringBack(content, payload, { type, timeMaxMicros })
      if (arrived === undefined) return
      const described = head ?? how.knownHead
      const lost = described ? this.#lostInRestore(described, content, arrived) : []
      // The clients of a restored store have never seen what the restore lost.
      noteArrivals(content, arrived, lost.length > 0 ? remains.version + 1 : lostBy(remains))
      const closed = described && this.#closing(described, submission, { content, lost })
      const run = () => this.#repair(remains, { ...how, arrived, closed, node: principal.node })
      const entry = closed && entryBy(principal, { event: 'document closed', document: key.id, grants: closed.access })
      await (entry ? audited(audit, entry, run) : run())
    }
    await registry.locked(key, () => this.#withRemains(key, complete))
  }

  #lostInRestore(head: DocumentHead, content: Salvage, arrived: readonly Arrived[]): ActorId[] {
    const { hasForeignPosition = false } = this.#damaged.get(nameOf(head.key)) ?? {}
    return authorsLostInRestore(content, arrived, { ownActor: this.#options.actors.of(head), hasForeignPosition })
  }

  /** Returns the remaining and suspended grants, if a device's snapshot reveals a restore. */
  #closing(
    head: DocumentHead,
    { payload, principal }: Submission,
    { content, lost }: { readonly content: Salvage; readonly lost: readonly ActorId[] },
  ): Closed | undefined {
    const { permissions } = this.#options
    if (lost.length === 0) return undefined
    const roles = { grants: grantsOf(head), suspended: suspendedOf(head) }
    return new Rights({ permissions, document: head.key.id, ...roles, exists: true }).recovered(principal, {
      mayLackGrants: lost.some((actor) => isServerActor(actor, content.arrivals)),
      hasWritten: hasWritten(payload, principal.node),
    })
  }
}

/** Whether a device may have the lost data. If it sent only a log position, it will retry with a version vector. */
function mayHelp(from: From, { found, turn }: Damage, nowMs: number): boolean {
  if (from.by === 'nothing' || found === undefined) return false
  if (found.head !== undefined && found.head.incarnation !== from.incarnation) return false
  if (from.by === 'position') return true
  const has = new Map<string, number>(from.entries)
  const hasMore = from.entries.some(([actor, counter]) => counter > (found.known.get(actor) ?? 0))
  const isEnough = [...found.missing].every(([actor, counter]) => (has.get(actor) ?? 0) >= counter)
  return (hasMore || found.isRefilled) && isEnough && turn.begin(nowMs)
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

/** Asks an owner's device for what a damaged document has lost, and repairs the document from that device's copy. */
import { type ActorId, isSnapshot } from '@joinery/core'
import {
  type DocumentHead,
  type DocumentKey,
  type From,
  type Opened,
  type Scheduler,
  type SessionLimits,
  SessionRefusal,
  type Submission,
} from '@joinery/sync'
import { audited, entryBy } from '../audit/audit.ts'
import { type Arrived, documentAttributes, grantsOf, suspendedOf } from '../documents/attributes.ts'
import { UNKNOWN } from '../documents/catch-up.ts'
import type { ServiceContext } from '../documents/context.ts'
import type { Wanted } from '../documents/losses.ts'
import { hasWritten, isServerActor } from '../documents/recovery.ts'
import type { DocumentRegistry } from '../documents/registry.ts'
import type { RunActors } from '../documents/run-actor.ts'
import { writeTimeMax } from '../documents/times.ts'
import type { Closed } from '../permissions/closing.ts'
import { denial } from '../permissions/permission.ts'
import { Rights, roleToRecover } from '../permissions/rights.ts'
import type { Gate } from '../policy/gate.ts'
import { judge } from '../policy/judge.ts'
import type { Caller } from '../types.ts'
import { bringBack, lostBy, noteArrivals } from './brought-back.ts'
import type { Damage, DamagedDocuments, Rebuilt } from './damaged-documents.ts'
import { authorsLostInRestore, isForeignPosition } from './hidden-restore.ts'
import { CLOSED } from './repair.ts'
import type { Salvage } from './salvage.ts'
import { DAMAGED, standIn } from './stand-in.ts'

interface DeviceRepairsOptions extends ServiceContext {
  readonly registry: DocumentRegistry
  readonly actors: Pick<RunActors, 'of'>
  readonly gate: Gate
  readonly sessionLimits: SessionLimits
  readonly scheduler: Scheduler
}

export class DeviceRepairs {
  readonly #damaged: DamagedDocuments
  readonly #options: DeviceRepairsOptions

  constructor(damaged: DamagedDocuments, options: DeviceRepairsOptions) {
    this.#damaged = damaged
    this.#options = options
  }

  /**
   * Opens a placeholder for a document that is known to be damaged; returns undefined for other documents. The caller
   * holds the document's lock. Throws `SessionRefusal` unless the device may have the lost data.
   */
  async open(caller: Caller, wanted: Wanted): Promise<Opened | undefined> {
    const { store, permissions, registry, sessionLimits: limits, scheduler } = this.#options
    const { tenant } = caller
    const key = { tenant, id: wanted.id }
    const damage = this.#damaged.isEmpty ? undefined : await this.#damaged.current(key)
    if (damage === undefined) return undefined
    const { head } = damage.found ?? {}
    const permission = permissions.of(caller, key.id, head === undefined ? CLOSED : grantsOf(head))
    const reason = head && denial(permission, 'reader')
    if (reason !== undefined) throw new SessionRefusal('permission_denied', reason)
    const mayRecover = denial(permission, roleToRecover(true)) === undefined
    if (!mayRecover || !mayHelp(wanted.from, damage, scheduler.nowMs())) {
      throw new SessionRefusal('unavailable', DAMAGED, { retryAfterMs: limits.retryAfterMs })
    }
    if (head && isForeignPosition(wanted.from, head, store.identity.storeId)) damage.hasForeignPosition = true
    const take = (submission: Submission) => this.#take(key, submission)
    const document = standIn({ handle: registry.newHandle(), tenant, limits, scheduler, take })
    return { document, ...UNKNOWN, isLacking: true }
  }

  /** Takes the copy that a device sends to the placeholder. Throws `SessionRefusal`. */
  async #take(key: DocumentKey, submission: Submission): Promise<void> {
    const { gate, registry, sessionLimits } = this.#options
    if (!isSnapshot(submission.payload)) {
      throw new SessionRefusal('unavailable', DAMAGED, { retryAfterMs: sessionLimits.retryAfterMs })
    }
    const [denied] = await judge(gate, key, { submission, changes: [submission.payload] })
    if (denied !== undefined) throw denied
    await registry.locked(key, () => this.#damaged.withRebuilt(key, (rebuilt) => this.#complete(rebuilt, submission)))
  }

  /** Repairs a document from a device's snapshot, if that has the lost data. */
  async #complete(rebuilt: Rebuilt, submission: Submission): Promise<void> {
    const { permissions, nowMs, audit } = this.#options
    const { payload, principal } = submission
    const { remains, content } = rebuilt
    const { key, head } = remains
    if (content === undefined) return
    const permission = permissions.of(principal, key.id, head === undefined ? CLOSED : grantsOf(head))
    const reason = denial(permission, roleToRecover(true))
    if (reason !== undefined) throw new SessionRefusal('permission_denied', reason)
    const type = head === undefined ? 'doc' : documentAttributes(head).type
    const arrived = bringBack(content, payload, { type, timeMaxMicros: writeTimeMax(nowMs()) })
    if (arrived === undefined) return
    const described = head ?? rebuilt.knownHead
    const lost = described ? this.#lostInRestore(described, content, arrived) : []
    // The clients of a restored store have never seen what the restore lost.
    const arrivedBy = lost.length > 0 ? remains.version + 1 : lostBy(remains)
    noteArrivals(content, arrived, arrivedBy)
    const closed = described && this.#closing(described, submission, { content, lost })
    const run = () => this.#damaged.repair(rebuilt, { arrived, arrivedBy, closed, node: principal.node })
    const entry = closed && entryBy(principal, { event: 'document closed', document: key.id, grants: closed.access })
    await (entry ? audited(audit, entry, run) : run())
  }

  #lostInRestore(head: DocumentHead, content: Salvage, arrived: readonly Arrived[]): ActorId[] {
    const { hasForeignPosition = false } = this.#damaged.peek(head.key) ?? {}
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

/** Opens documents for sync sessions after checking access, and keeps them live until they are released. */
import { replicaOf } from '@joinery/core'
import {
  type DocumentHead,
  type DocumentKey,
  documentTypes,
  type From,
  type Opened,
  type Scheduler,
  type SessionLimits,
  SessionRefusal,
  type Subscribe,
} from '@joinery/sync'
import { measure } from '../metrics/measure.ts'
import { denial } from '../permissions/permission.ts'
import { roleToRecover } from '../permissions/rights.ts'
import type { Gate } from '../policy/gate.ts'
import { reading } from '../policy/requests.ts'
import type { SessionDocuments } from '../session-documents.ts'
import type { Caller, DocumentType, PolicyDoor } from '../types.ts'
import { documentAttributes, grantsOf } from './attributes.ts'
import { isAhead, UNKNOWN } from './catch-up.ts'
import type { Compactor } from './compactor.ts'
import type { ServiceContext } from './context.ts'
import type { LiveDocument } from './live-document.ts'
import type { FoundDocument } from './loaded-document.ts'
import { LossReports } from './loss-reports.ts'
import { whenBack } from './lost-changes.ts'
import { isMigratedAgain, MIGRATED_AGAIN } from './lost-migrations.ts'
import { hasReceived, isLostIncarnation, outlivesDeletion } from './predecessors.ts'
import type { DocumentRegistry } from './registry.ts'
import { actorOf, asSessionRefusal } from './session-refusal.ts'
import type { TransferCache } from './transfer-cache.ts'

export interface LiveDocumentsOptions extends Pick<ServiceContext, 'permissions' | 'observer' | 'onWarning' | 'hooks'> {
  readonly registry: DocumentRegistry
  readonly compactor: Pick<Compactor, 'consider'>
  readonly transfers: TransferCache
  /** The total size of presence data across all documents, in bytes. */
  readonly presence: { readonly used: number }
  readonly gate: Gate
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  readonly storeId: string
  /** Opens a placeholder for a document known to be damaged. Returns undefined for other documents. */
  readonly damage: { open(caller: Caller, wanted: Wanted): Promise<Opened | undefined> }
}

/** The fields of a subscribe request that are needed to open a document. */
type Wanted = Pick<Subscribe, 'id' | 'type' | 'actor' | 'from' | 'deflates'>

/** A subscribe request together with the client's identity and permissions. */
interface Permitted extends Wanted {
  /** Whether the client may restore changes that this server has lost. */
  readonly mayRecover: boolean
  readonly principal: Caller
}

export class LiveDocuments implements SessionDocuments {
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  /** Whether changes are refused because the server is stopping. */
  draining = false
  readonly #options: LiveDocumentsOptions
  readonly #losses: LossReports

  constructor(options: LiveDocumentsOptions) {
    this.limits = options.limits
    this.scheduler = options.scheduler
    this.#options = options
    this.#losses = new LossReports(options.onWarning)
  }

  get size(): number {
    return this.#options.registry.followed
  }

  get waiting(): number {
    return this.#options.registry.waiting
  }

  get transferBytes(): number {
    return this.#options.transfers.byteLength
  }

  get presenceBytes(): number {
    return this.#options.presence.used
  }

  async open(caller: Caller, wanted: Wanted): Promise<Opened> {
    const { observer } = this.#options
    return measure({ observer, nowMs: () => this.scheduler.nowMs() }, 'subscribe', () => this.#open(caller, wanted))
  }

  async refusal(caller: Caller, id: string, door: PolicyDoor): Promise<SessionRefusal | undefined> {
    return this.#options.gate.refusal(reading(caller, id, door))
  }

  async #open(caller: Caller, wanted: Wanted): Promise<Opened> {
    const { id, type, actor } = wanted
    if (!documentTypes.includes(type as DocumentType)) {
      throw new SessionRefusal('schema_mismatch', `unknown document type "${type}"`)
    }
    if (actor !== '' && replicaOf(actorOf(actor)) !== caller.node) {
      throw new SessionRefusal('permission_denied', 'the actor id belongs to another node')
    }
    const refusal = await this.refusal(caller, id, 'session')
    if (refusal !== undefined) throw refusal
    const { registry } = this.#options
    const key = { tenant: caller.tenant, id }
    try {
      return await registry.locked(key, async () => {
        const standIn = await this.#options.damage.open(caller, wanted)
        if (standIn !== undefined) return standIn
        const found = await this.#find(key, wanted.from)
        const permission = this.#options.permissions.of(caller, id, grantsOf(found?.head))
        const reason = denial(permission, 'reader')
        if (reason !== undefined) {
          await this.#reportShutOut(caller, key, found, wanted.from)
          throw new SessionRefusal('permission_denied', reason)
        }
        if (wanted.from.by === 'nothing') this.#options.hooks.sizeGuard?.downloads.requireRoom(key)
        const mayRecover = denial(permission, roleToRecover(found !== undefined)) === undefined
        return this.#follow(key, found, Object.assign({}, wanted, { mayRecover, principal: caller }))
      })
    } catch (error) {
      throw asSessionRefusal(error, this.limits)
    }
  }

  /**
   * Warns the operator if a device that was denied access may hold the only copy of lost data. Nothing is revealed to
   * the device.
   */
  async #reportShutOut(principal: Caller, key: DocumentKey, found: FoundDocument | undefined, from: From) {
    if (from.by === 'nothing' || !hasReceived(from)) return
    const { storeId } = this.#options
    const isLost =
      found === undefined ||
      isLostIncarnation(from, found.head, storeId) ||
      (from.by === 'position' && from.storeId === storeId && from.version > found.head.version) ||
      (await isAhead(from, found))
    const owns = from.by === 'vector' && from.owns
    if (isLost) this.#losses.report(key, { what: 'a copy', principal, owns })
    if (owns && from.incarnation === found?.head.incarnation) this.#losses.claimed(found.head, principal)
  }

  /**
   * Finds a document, checking whether another server has recreated it. The check is skipped if the client already has
   * the cached incarnation, since such a client can be notified later.
   */
  async #find(key: DocumentKey, from: Wanted['from']): Promise<FoundDocument | undefined> {
    const { registry } = this.#options
    const found = await registry.find(key)
    const isKnown = !found?.head.deleted && 'incarnation' in from && from.incarnation === found?.head.incarnation
    return isKnown || !(await found?.isBehind()) ? found : registry.find(key)
  }

  /** Subscribes a client to a document. The caller must hold the document's lock. */
  async #follow(key: DocumentKey, found: FoundDocument | undefined, wanted: Permitted): Promise<Opened> {
    const { registry, compactor } = this.#options
    const { actor, from, principal } = wanted
    const obstacle = found && obstacleOf(found.head, wanted.type)
    if (found !== undefined && obstacle !== undefined) return this.#followOther(found.head, wanted, obstacle)
    if (found !== undefined && (await isMigratedAgain(from, found))) return this.#followMigrated(found.head, principal)
    // Let reads trigger compaction too, because the document may never be written again.
    if (found !== undefined && found.opened === undefined) compactor.consider(found.head)
    const document = registry.follow(key, found?.head)
    if (found === undefined && from.by === 'vector') document.recovery.missing(principal, from)
    try {
      const known = actor === '' || found === undefined ? UNKNOWN : await document.catchUps.known(actorOf(actor), found)
      const lacking = await this.#lacking(document, found, wanted)
      const isLost = found !== undefined && isLostIncarnation(from, found.head, this.#options.storeId)
      if (isLost && !mayHaveJustBegun(wanted)) this.#losses.report(key, { what: 'an incarnation', principal })
      const isPositionVoid =
        found !== undefined &&
        (isBeforeRepair(wanted, found) || !(await document.catchUps.isSameLog(from, actor, found)))
      return { document, ...known, ...lacking, isLost, isPositionVoid }
    } catch (error) {
      document.release()
      throw error
    }
  }

  /** Tells the client to set its copy aside if it may be the last of a lost incarnation. Otherwise throws `refusal`. */
  #followOther(head: DocumentHead, { from, principal }: Permitted, refusal: SessionRefusal): Opened {
    const { registry, storeId } = this.#options
    if (!outlivesDeletion(from, head, storeId)) throw refusal
    this.#losses.report(head.key, { what: 'an incarnation', principal })
    const document = registry.follow(head.key, head)
    return { document, ...UNKNOWN, isLacking: false, isLost: true, unmergeable: { as: head.incarnation, refusal } }
  }

  /** Tells a client to set its copy aside, as if the document had another incarnation. */
  #followMigrated(head: DocumentHead, principal: Caller): Opened {
    this.#losses.report(head.key, { what: 'a migration', principal })
    const document = this.#options.registry.follow(head.key, head)
    const refusal = new SessionRefusal(
      'schema_mismatch',
      'the document was migrated again after a restore from a backup',
    )
    return { document, ...UNKNOWN, isLacking: false, isLost: true, unmergeable: { as: MIGRATED_AGAIN, refusal } }
  }

  /**
   * Determines whether the client has changes that this server lost, and whether it should resend them. Clients take
   * turns, because most hold the same changes and only the first needs to send them. Throws `SessionRefusal`.
   */
  async #lacking(
    document: LiveDocument,
    found: FoundDocument | undefined,
    { from, deflates, mayRecover, principal }: Permitted,
  ): Promise<Pick<Opened, 'isLacking' | 'whenBack'>> {
    // Clients on an older protocol version do not support recovery.
    if (deflates === undefined || from.by !== 'vector' || !(await document.catchUps.isLacking(from, found))) {
      return { isLacking: false }
    }
    if ((await found?.isBehind()) || (mayRecover && !document.recovery.begin(this.scheduler.nowMs()))) {
      const { retryAfterMs } = this.limits
      throw new SessionRefusal('rate_limited', 'another client is restoring changes that the server lost', {
        retryAfterMs,
      })
    }
    document.migrations.add(from)
    if (!mayRecover) this.#losses.report(document.key, { what: 'changes', principal, owns: from.owns })
    const { registry, onWarning } = this.#options
    return { isLacking: mayRecover, whenBack: (onBack) => whenBack({ document, from, registry, onWarning }, onBack) }
  }
}

/** Returns whether the client may have just lost a race to create the document, so its copy was never stored. */
function mayHaveJustBegun({ from, actor }: Wanted): boolean {
  if (!hasReceived(from)) return true
  // Older clients, which do not send `owns`, may include their unsent changes in the vector.
  return from.by === 'vector' && from.owns === undefined && from.entries.every(([author]) => author === actor)
}

/** Returns a refusal if the document is deleted or has a different type. */
function obstacleOf(head: DocumentHead, type: string): SessionRefusal | undefined {
  if (head.deleted) return new SessionRefusal('deleted', 'the document was deleted')
  const actual = documentAttributes(head).type
  return actual === type
    ? undefined
    : new SessionRefusal('schema_mismatch', `the document is of type "${actual}", not "${type}"`)
}

/** Returns whether the client's position predates a repair, so it may have changes that the repair dropped. */
function isBeforeRepair({ from, deflates }: Wanted, found: FoundDocument): boolean {
  if (from.by !== 'position' || deflates === undefined || from.incarnation !== found.head.incarnation) return false
  return from.version > 0 && from.version <= (documentAttributes(found.head).repairedAt ?? 0)
}

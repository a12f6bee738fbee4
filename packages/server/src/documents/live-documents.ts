/** Documents as sessions use them: opened after all checks, and followed until the session releases them. */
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
import type { ServiceObserver } from '../metrics/observer.ts'
import { denial } from '../permissions/permission.ts'
import type { Permissions } from '../permissions/permissions.ts'
import { roleToRecover } from '../permissions/rights.ts'
import type { Gate } from '../policy/gate.ts'
import { reading } from '../policy/requests.ts'
import type { SessionDocuments } from '../session-documents.ts'
import type { Caller, DocumentType, PolicyDoor } from '../types.ts'
import { documentAttributes, grantsOf } from './attributes.ts'
import { isAhead, UNKNOWN } from './catch-up.ts'
import type { Compactor } from './compactor.ts'
import type { LiveDocument } from './live-document.ts'
import type { FoundDocument } from './loaded-document.ts'
import { LossReports } from './loss-reports.ts'
import { whenBack } from './lost-changes.ts'
import { isMigratedAgain, MIGRATED_AGAIN } from './lost-migrations.ts'
import { hasReceived, isLostIncarnation, outlivesDeletion } from './predecessors.ts'
import type { DocumentRegistry } from './registry.ts'
import { actorOf, asSessionRefusal } from './session-refusal.ts'
import type { TransferCache } from './transfer-cache.ts'

export interface LiveDocumentsOptions {
  readonly registry: DocumentRegistry
  readonly compactor: Pick<Compactor, 'consider'>
  readonly transfers: TransferCache
  /** Bytes of presence in all documents. */
  readonly presence: { readonly used: number }
  readonly gate: Gate
  readonly permissions: Permissions
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  readonly observer: ServiceObserver | undefined
  readonly storeId: string
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
  /** Opens what takes the place of a document that is known to be damaged; returns undefined for any other. */
  readonly damage: { open(caller: Caller, wanted: Wanted): Promise<Opened | undefined> }
}

/** The part of a request to subscribe that matters here. */
type Wanted = Pick<Subscribe, 'id' | 'type' | 'actor' | 'from' | 'deflates'>

/** The same with what the client may do. */
interface Permitted extends Wanted {
  /** Whether it may bring back what this server has lost. */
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
      throw new SessionRefusal('schema_mismatch', `there is no type "${type}"`)
    }
    if (actor !== '' && replicaOf(actorOf(actor)) !== caller.node) {
      throw new SessionRefusal('permission_denied', 'the actor belongs to another node')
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
        const mayRecover = denial(permission, roleToRecover(found !== undefined)) === undefined
        return this.#follow(key, found, Object.assign({}, wanted, { mayRecover, principal: caller }))
      })
    } catch (error) {
      throw asSessionRefusal(error, this.limits)
    }
  }

  /** A device without a role may have the only copy. It learns nothing about the document, but the operator does. */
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

  /** Another server may have deleted the document and begun it anew. Only a client that has its incarnation already can hear of that later. */
  async #find(key: DocumentKey, from: Wanted['from']): Promise<FoundDocument | undefined> {
    const { registry } = this.#options
    const found = await registry.find(key)
    const isKnown = !found?.head.deleted && 'incarnation' in from && from.incarnation === found?.head.incarnation
    return isKnown || !(await found?.isBehind()) ? found : registry.find(key)
  }

  /** The caller holds the lock of the document. */
  async #follow(key: DocumentKey, found: FoundDocument | undefined, wanted: Permitted): Promise<Opened> {
    const { registry, compactor } = this.#options
    const { actor, from, principal } = wanted
    const obstacle = found && obstacleOf(found.head, wanted.type)
    if (found !== undefined && obstacle !== undefined) return this.#followOther(found.head, wanted, obstacle)
    if (found !== undefined && (await isMigratedAgain(from, found))) return this.#followMigrated(found.head, principal)
    // Documents that are only read are compacted, too.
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

  /** A client whose incarnation was not deleted here may have the only copy. It is told to set that copy aside. */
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
    const refusal = new SessionRefusal('schema_mismatch', 'the document was migrated again after a restore')
    return { document, ...UNKNOWN, isLacking: false, isLost: true, unmergeable: { as: MIGRATED_AGAIN, refusal } }
  }

  /**
   * Whether the client has what this server has lost, and whether it should bring that back. Clients do so one after the other, because most have the
   * same: later ones find that nothing is missing. Throws `SessionRefusal`.
   */
  async #lacking(
    document: LiveDocument,
    found: FoundDocument | undefined,
    { from, deflates, mayRecover, principal }: Permitted,
  ): Promise<Pick<Opened, 'isLacking' | 'whenBack'>> {
    // Clients with an older version of the protocol cannot bring anything back.
    if (deflates === undefined || from.by !== 'vector' || !(await document.catchUps.isLacking(from, found))) {
      return { isLacking: false }
    }
    if ((await found?.isBehind()) || (mayRecover && !document.recovery.begin(this.scheduler.nowMs()))) {
      const { retryAfterMs } = this.limits
      throw new SessionRefusal('rate_limited', 'another client is bringing back what was lost here', { retryAfterMs })
    }
    document.migrations.add(from)
    if (!mayRecover) this.#losses.report(document.key, { what: 'changes', principal, owns: from.owns })
    const { registry, onWarning } = this.#options
    return { isLacking: mayRecover, whenBack: (onBack) => whenBack({ document, from, registry, onWarning }, onBack) }
  }
}

/** Whether a client may have begun the document at the same time as another one, and none of it was stored. */
function mayHaveJustBegun({ from, actor }: Wanted): boolean {
  if (!hasReceived(from)) return true
  // Clients that do not say what they owned may count their unsent changes.
  return from.by === 'vector' && from.owns === undefined && from.entries.every(([author]) => author === actor)
}

/** Why a client cannot follow the document that has this id. */
function obstacleOf(head: DocumentHead, type: string): SessionRefusal | undefined {
  if (head.deleted) return new SessionRefusal('deleted', 'the document was deleted')
  const actual = documentAttributes(head).type
  return actual === type ? undefined : new SessionRefusal('schema_mismatch', `the document is of type "${actual}"`)
}

/** Whether the client may have changes that a repair has lost since it was at its position. */
function isBeforeRepair({ from, deflates }: Wanted, found: FoundDocument): boolean {
  if (from.by !== 'position' || deflates === undefined || from.incarnation !== found.head.incarnation) return false
  return from.version > 0 && from.version <= (documentAttributes(found.head).repairedAt ?? 0)
}

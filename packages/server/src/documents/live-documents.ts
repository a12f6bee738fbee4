/** Documents as sessions use them: opened after all checks, and followed until the session releases them. */
import { type ActorId, replicaOf } from '@joinery/core'
import {
  type DocumentHead,
  type DocumentKey,
  documentTypes,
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
import type { Gate } from '../policy/gate.ts'
import { reading } from '../policy/requests.ts'
import type { SessionDocuments } from '../session-documents.ts'
import type { Caller, DocumentType, PolicyDoor } from '../types.ts'
import { documentAttributes, grantsOf } from './attributes.ts'
import { UNKNOWN } from './catch-up.ts'
import type { Compactor } from './compactor.ts'
import { labelOf, nameOf } from './document-name.ts'
import type { LiveDocument } from './live-document.ts'
import type { FoundDocument } from './loaded-document.ts'
import { whenBack } from './lost-changes.ts'
import { isMigratedAgain, MIGRATED_AGAIN } from './lost-migrations.ts'
import { isLostIncarnation, outlivesDeletion } from './predecessors.ts'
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
}

const REPORTED_MAX = 10_000

export class LiveDocuments implements SessionDocuments {
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  /** Whether changes are refused because the server is stopping. */
  draining = false
  readonly #options: LiveDocumentsOptions
  /** Losses that were logged. */
  readonly #reported = new Set<string>()

  constructor(options: LiveDocumentsOptions) {
    this.limits = options.limits
    this.scheduler = options.scheduler
    this.#options = options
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
        if (reason !== undefined) throw new SessionRefusal('permission_denied', reason)
        const mayRecover = denial(permission, 'owner') === undefined
        return this.#follow(key, found, { ...wanted, mayRecover })
      })
    } catch (error) {
      throw asSessionRefusal(error, this.limits)
    }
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
    const { type, actor, from } = wanted
    if (found?.head.deleted) return this.#followDeleted(found.head, from)
    const actual = found === undefined ? type : documentAttributes(found.head).type
    if (actual !== type) throw new SessionRefusal('schema_mismatch', `the document is of type "${actual}"`)
    if (found !== undefined && (await isMigratedAgain(from, found))) return this.#followMigrated(found.head)
    // Documents that are only read are compacted, too.
    if (found !== undefined && found.opened === undefined) compactor.consider(found.head)
    const document = registry.follow(key, found?.head)
    if (found === undefined && from.by === 'vector') {
      document.recovery.missing(from.entries.filter(([, counter]) => counter > 0).map(([author]) => author as ActorId))
    }
    try {
      const known = actor === '' || found === undefined ? UNKNOWN : await document.catchUps.known(actorOf(actor), found)
      const lacking = await this.#lacking(document, found, wanted)
      const isLost = found !== undefined && isLostIncarnation(from, found.head, this.#options.storeId)
      // A client with only its own changes may just have begun the document at the same time as another one.
      const isOwnOnly = from.by === 'vector' && from.entries.every(([author]) => author === actor)
      if (isLost && !isOwnOnly) this.#reportIncarnation(key)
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
  #followDeleted(head: DocumentHead, from: Wanted['from']): Opened {
    const { registry, storeId } = this.#options
    if (!outlivesDeletion(from, head, storeId)) throw new SessionRefusal('deleted', 'the document was deleted')
    this.#reportIncarnation(head.key)
    const document = registry.follow(head.key, head)
    return { document, ...UNKNOWN, isLacking: false, isLost: true, deletedIncarnation: head.incarnation }
  }

  /** Tells a client to set its copy aside, as if the document had another incarnation. */
  #followMigrated(head: DocumentHead): Opened {
    this.#report(head.key, 'a migration', 'the document was migrated again: see doc.refused on the device')
    const document = this.#options.registry.follow(head.key, head)
    const refusal = new SessionRefusal('schema_mismatch', 'the document was migrated again after a restore')
    return { document, ...UNKNOWN, isLacking: false, isLost: true, unmergeable: { as: MIGRATED_AGAIN, refusal } }
  }

  #reportIncarnation(key: DocumentKey): void {
    this.#report(key, 'an incarnation', 'the two cannot be merged: see doc.refused on the device')
  }

  /** Logs once for each document and cause. */
  #report(key: DocumentKey, what: string, advice: string): void {
    const name = `${nameOf(key)} ${what}`
    if (this.#reported.has(name)) return
    if (this.#reported.size === REPORTED_MAX) this.#reported.clear()
    this.#reported.add(name)
    const found = `a device has ${what} of ${labelOf(key)} that this store lacks, probably since a restore`
    this.#options.onWarning?.(found, new Error(advice))
  }

  /**
   * Whether the client has what this server has lost, and whether it should bring that back. Clients do so one after the other, because most have the
   * same: later ones find that nothing is missing. Throws `SessionRefusal`.
   */
  async #lacking(
    document: LiveDocument,
    found: FoundDocument | undefined,
    { from, deflates, mayRecover }: Pick<Permitted, 'from' | 'deflates' | 'mayRecover'>,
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
    if (!mayRecover) this.#report(document.key, 'changes', "only an owner's device brings back changes of others")
    const { registry, onWarning } = this.#options
    return { isLacking: mayRecover, whenBack: (onBack) => whenBack({ document, from, registry, onWarning }, onBack) }
  }
}

/** Whether the client may have changes that a repair has lost since it was at its position. */
function isBeforeRepair({ from, deflates }: Wanted, found: FoundDocument): boolean {
  if (from.by !== 'position' || deflates === undefined || from.incarnation !== found.head.incarnation) return false
  return from.version > 0 && from.version <= (documentAttributes(found.head).repairedAt ?? 0)
}

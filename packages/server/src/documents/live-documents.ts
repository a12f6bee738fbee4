/** Opens documents for sync sessions after checking access, and keeps them live until they are released. */
import { replicaOf } from '@joinery/core'
import {
  type DocumentHead,
  type DocumentKey,
  documentTypes,
  type Opened,
  type Scheduler,
  type SessionLimits,
  SessionRefusal,
} from '@joinery/sync'
import { measure } from '../metrics/measure.ts'
import { denial } from '../permissions/permission.ts'
import type { Gate } from '../policy/gate.ts'
import { reading } from '../policy/requests.ts'
import type { SessionDocuments } from '../session-documents.ts'
import type { Caller, DocumentType, PolicyDoor } from '../types.ts'
import { documentAttributes, grantsOf } from './attributes.ts'
import { UNKNOWN } from './catch-up.ts'
import type { Compactor } from './compactor.ts'
import type { ServiceContext } from './context.ts'
import type { FoundDocument } from './loaded-document.ts'
import type { Opening, Wanted } from './losses.ts'
import type { DocumentRegistry } from './registry.ts'
import { actorOf, asSessionRefusal } from './session-refusal.ts'
import type { TransferCache } from './transfer-cache.ts'

export interface LiveDocumentsOptions extends Pick<ServiceContext, 'permissions' | 'observer' | 'hooks'> {
  readonly registry: DocumentRegistry
  readonly compactor: Pick<Compactor, 'consider'>
  readonly transfers: TransferCache
  /** The total size of presence data across all documents, in bytes. */
  readonly presence: { readonly used: number }
  readonly gate: Gate
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
}

export class LiveDocuments implements SessionDocuments {
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  /** Whether changes are refused because the server is stopping. */
  draining = false
  readonly #options: LiveDocumentsOptions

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
      throw new SessionRefusal('schema_mismatch', `unknown document type "${type}"`)
    }
    if (actor !== '' && replicaOf(actorOf(actor)) !== caller.node) {
      throw new SessionRefusal('permission_denied', 'the actor id belongs to another node')
    }
    const refusal = await this.refusal(caller, id, 'session')
    if (refusal !== undefined) throw refusal
    const { registry, hooks } = this.#options
    const key = { tenant: caller.tenant, id }
    try {
      return await registry.locked(key, async () => {
        const standIn = await hooks.losses?.standIn(caller, wanted)
        if (standIn !== undefined) return standIn
        const found = await this.#find(key, wanted.from)
        const permission = this.#options.permissions.of(caller, id, grantsOf(found?.head))
        const opening: Opening = Object.assign({}, wanted, { key, principal: caller, permission, found })
        const reason = denial(permission, 'reader')
        if (reason !== undefined) {
          await hooks.losses?.denied(opening)
          throw new SessionRefusal('permission_denied', reason)
        }
        if (wanted.from.by === 'nothing') hooks.loadGuard?.downloads.requireRoom(key)
        return this.#follow(opening)
      })
    } catch (error) {
      throw asSessionRefusal(error, this.limits)
    }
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
  async #follow(opening: Opening): Promise<Opened> {
    const { registry, compactor, hooks } = this.#options
    const { key, found, actor, type } = opening
    const obstacle = found && obstacleOf(found.head, type)
    const unmergeableAs = obstacle && (await hooks.losses?.unmergeable(opening))
    if (unmergeableAs !== undefined) {
      return { document: registry.follow(key, found?.head), ...UNKNOWN, isLacking: false, isLost: true, unmergeableAs }
    }
    if (obstacle !== undefined) throw obstacle
    // Let reads trigger compaction too, because the document may never be written again.
    if (found !== undefined && found.opened === undefined) compactor.consider(found.head)
    const document = registry.follow(key, found?.head)
    try {
      const known = actor === '' || found === undefined ? UNKNOWN : await document.catchUps.known(actorOf(actor), found)
      return { document, ...known, isLacking: false, ...(await hooks.losses?.compare(opening)) }
    } catch (error) {
      document.release()
      throw error
    }
  }
}

/** Returns a refusal if the document is deleted or has a different type. */
function obstacleOf(head: DocumentHead, type: string): SessionRefusal | undefined {
  if (head.deleted) return new SessionRefusal('deleted', 'the document was deleted')
  const actual = documentAttributes(head).type
  return actual === type
    ? undefined
    : new SessionRefusal('schema_mismatch', `the document is of type "${actual}", not "${type}"`)
}

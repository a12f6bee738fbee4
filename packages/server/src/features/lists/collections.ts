/**
 * Tracks which fields of which documents appear in lists. When a client first lists a prefix, the requested fields are
 * copied into the documents' attributes, and every later commit keeps them up to date.
 */
import { type DocumentKey, type Opened, type Principal, SessionRefusal } from '@joinery/sync'
import { asSessionRefusal } from '../../documents/session-refusal.ts'
import type { DocumentCollections, ListAnswer, ListRequest } from '../../session-documents.ts'
import type { PolicyDoor } from '../../types.ts'
import { Collection, type CollectionOptions } from './collection.ts'
import { LiveList, type LiveListOptions } from './live-list.ts'
import { Revisions, revisionsQuery } from './revisions.ts'

export interface CollectionsOptions
  extends Omit<CollectionOptions, 'tenant' | 'prefix'>,
    Pick<LiveListOptions, 'permissions' | 'gate' | 'sessionLimits' | 'presence'> {
  /** Allocates the handle that identifies a list in protocol frames. */
  readonly newHandle: () => number
}

export class Collections implements DocumentCollections {
  readonly #options: CollectionsOptions
  /** Collections by tenant and prefix, with the most recently used prefix last. */
  readonly #tenants = new Map<string, Map<string, Collection>>()
  /** The revisions that clients follow, by tenant and prefix. They have their own limit, to leave room for lists. */
  readonly #revisions = new Map<string, Map<string, Revisions>>()
  readonly #unwatch: () => void

  constructor(options: CollectionsOptions) {
    this.#options = options
    this.#unwatch = options.permissions.rules.watch((tenant) => this.review(tenant))
  }

  /** Returns the fields that lists need from a document. Called for each commit. */
  listedFields({ tenant, id }: DocumentKey): readonly string[] {
    const all = this.#tenants.get(tenant)?.values() ?? []
    return [...all].flatMap((each) => (id.startsWith(each.prefix) ? [...each.fields] : []))
  }

  async open(principal: Principal, request: ListRequest): Promise<Opened> {
    try {
      const document = await (request.query.revisions
        ? this.#listRevisions(principal, request)
        : this.#list(principal, request, 'session'))
      return { document, known: 0, knownCheck: 0, isLacking: false }
    } catch (error) {
      throw asSessionRefusal(error, this.#options.sessionLimits)
    }
  }

  async read(caller: Principal, request: ListRequest): Promise<ListAnswer> {
    const list = await this.#list(caller, request, 'http')
    return list.read(request.cursor).finally(() => list.release()) as Promise<ListAnswer>
  }

  async #list(principal: Principal, { prefix, query }: ListRequest, door: PolicyDoor): Promise<LiveList> {
    const collection = this.#of(principal.tenant, prefix)
    this.#requireRoom(principal.tenant)
    const { newHandle, ...options } = this.#options
    const { shared, directory } = await collection.join(query)
    const release = (): void => collection.leave(shared)
    return new LiveList(shared, { ...options, directory, principal, query, door, release, handle: newHandle() })
  }

  async #listRevisions(principal: Principal, { prefix, query }: ListRequest): Promise<LiveList> {
    const options = this.#options
    const { tenant } = principal
    const refusal = await options.gate.refusal({ action: 'list', principal, prefix })
    if (refusal) throw refusal
    const all = this.#revisions.get(tenant) ?? new Map<string, Revisions>()
    if (!all.has(prefix) && all.size >= options.limits.collectionsTenantMax) throw this.#tooManyPrefixes()
    const revisions = all.get(prefix) ?? new Revisions({ ...options, tenant, prefix })
    this.#revisions.set(tenant, all.set(prefix, revisions))
    const { shared, directory } = revisions
    shared.holders += 1
    const release = (): void => {
      shared.holders -= 1
      if (shared.holders > 0) return
      revisions.close()
      all.delete(prefix)
      if (all.size === 0) this.#revisions.delete(tenant)
    }
    try {
      await revisions.complete(query.revisions === 'dated')
    } catch (error) {
      release()
      throw error
    }
    const handle = options.newHandle()
    return new LiveList(shared, {
      ...options,
      directory,
      principal,
      query: revisionsQuery,
      door: 'session',
      release,
      handle,
    })
  }

  /** Throws `SessionRefusal` if the tenant's open lists already match too many documents. */
  #requireRoom(tenant: string): void {
    const { collectionMatchesMax } = this.#options.limits
    const all = [...(this.#tenants.get(tenant)?.values() ?? [])]
    if (all.reduce((sum, { matches }) => sum + matches, 0) <= collectionMatchesMax) return
    const message = `the open lists of this tenant match more than ${collectionMatchesMax} documents together`
    throw new SessionRefusal('payload_too_large', message)
  }

  #of(tenant: string, prefix: string): Collection {
    const { collectionsTenantMax } = this.#options.limits
    const all = this.#tenants.get(tenant) ?? new Map<string, Collection>()
    const collection = all.get(prefix) ?? new Collection({ ...this.#options, tenant, prefix })
    all.delete(prefix)
    this.#tenants.set(tenant, all.set(prefix, collection))
    if (all.size <= collectionsTenantMax) return collection
    const unused = [...all.values()].find((each) => !each.isUsed && each !== collection)
    all.delete(unused?.prefix ?? prefix)
    if (unused !== undefined) return collection
    throw this.#tooManyPrefixes()
  }

  #tooManyPrefixes(): SessionRefusal {
    const { collectionsTenantMax } = this.#options.limits
    const message = `a tenant can have open lists for at most ${collectionsTenantMax} prefixes: close unused lists first`
    return new SessionRefusal('payload_too_large', message)
  }

  /** Rechecks access to open lists after a permission change outside any document, such as a new rule. */
  review(tenant?: string): void {
    for (const [name, all] of [...this.#tenants, ...this.#revisions]) {
      if (tenant === undefined || tenant === name) for (const collection of all.values()) collection.review()
    }
  }

  stop(): void {
    this.#unwatch()
  }
}

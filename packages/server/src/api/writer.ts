/** The writing half of the document service: whole values, operations, and deletion. */

import type { Actor, Doc } from '@joinery/core'
import { withBudget } from '@joinery/core/internal'
import { type DocumentHead, documentValue, type NewEntry } from '@joinery/sync'
import { Arrivals } from '../documents/arrivals.ts'
import { documentAttributes, grantsOf, loggedOperation, stateOf } from '../documents/attributes.ts'
import type { Committer } from '../documents/commit.ts'
import type { ServiceContext } from '../documents/context.ts'
import type { Declared } from '../documents/declared.ts'
import { excessError } from '../documents/excess.ts'
import { branchId } from '../documents/holds.ts'
import { idsOf, withLazyIds } from '../documents/ids.ts'
import { type ExistingDocument, type LoadedDocument, residentDoc } from '../documents/loaded-document.ts'
import { newHead } from '../documents/outcome.ts'
import type { Previews } from '../documents/previews.ts'
import { requireOpaqueKey, type ShortAnswer } from '../documents/receipts.ts'
import { checkSince, checkType, requireExisting } from '../documents/since.ts'
import { ServerError } from '../errors.ts'
import { denial, suggestionDenial, writeDenial } from '../permissions/permission.ts'
import { requireNone } from '../permissions/require.ts'
import { Rights } from '../permissions/rights.ts'
import type { Gate } from '../policy/gate.ts'
import type { WritePreview } from '../policy/policy.ts'
import { fieldsOf, operating, putting, reading } from '../policy/requests.ts'
import type { Caller, DocumentState, DocumentType, OpsAnswer, OpsRequest, PutAnswer, PutRequest } from '../types.ts'
import type { Applied, ApplyOperations, Content, FeatureOpsRequest, PutTask } from './content.ts'
import { entryAttributes, entryOf, type Moment } from './entries.ts'
import { requestBudget } from './request-budget.ts'
import { recordChanges } from './value-changes.ts'

/** A caller's clock counts as right if it is behind by less than this. */
const DELAY_MS_MAX = 5_000

export interface WriterOptions extends ServiceContext {
  readonly gate: Gate
  readonly content: Content
  readonly committer: Committer
  readonly previews: Previews
  /** The actor under which HTTP writes are recorded. */
  readonly actor: Actor
  readonly newIncarnation: () => string
}

export type Writes = Pick<Writer, 'put' | 'ops' | 'remove'>

export class Writer {
  readonly #options: WriterOptions

  constructor(options: WriterOptions) {
    this.#options = options
  }

  get #storeId(): string {
    return this.#options.store.identity.storeId
  }

  async put(caller: Caller, id: string, sent: PutRequest): Promise<PutAnswer> {
    const request =
      sent.madeAtMs === undefined
        ? { ...sent, branch: undefined }
        : { ...sent, branch: branchId(caller, sent.branch ?? ''), madeAtMs: this.#clockOf(sent)(sent.madeAtMs) }
    const { type, idempotency } = request
    await this.#options.gate.require(putting(caller, id, request), () =>
      this.#options.previews.of(
        { tenant: caller.tenant, id },
        { type, write: (existing) => this.#put(caller, id, { doc: existing.doc, existing }, request) },
      ),
    )
    const again = async (before: ShortAnswer): Promise<PutAnswer> => {
      const doc = this.#newDocument(caller, id)
      await this.#put(caller, id, { doc, existing: undefined }, request)
      return { created: false, ...before, value: documentValue(doc, type) }
    }
    const write = { caller, id, idempotency, again, input: request.value }
    return this.#options.committer.commitRequest(write, async (loaded, room) => {
      const rights = this.#rights(id, loaded)
      requireNone(writeDenial(rights.of(caller), 'all'))
      rights.applied(caller)
      const created = loaded?.doc === undefined
      request.precondition?.(created ? undefined : this.#state(loaded.head))
      if (loaded?.doc !== undefined) {
        this.#options.hooks.checkContent(loaded.doc)
        checkType(loaded, type)
      }
      await this.#requireRoom(caller, id, created)
      const doc = loaded?.doc ?? this.#newDocument(caller, id)
      const requireValid = this.#validation(caller, id, doc)
      const requireFit = room.beforeEdit(doc)
      const existing = loaded?.doc && { ...loaded, doc }
      const { entries, since } = await this.#put(caller, id, { doc, existing }, request)
      requireValid()
      this.#options.hooks.checkContent(doc)
      requireFit(entries)
      await this.#requireRoom(caller, id, created, entries)
      const value = documentValue(doc, type)
      const answer = (head: DocumentHead): PutAnswer => ({
        ...this.#state(head),
        ...basedOn(head, since),
        value,
        created,
      })
      return { doc, type, entries, access: rights.created, answer }
    })
  }

  async #put(
    caller: Caller,
    id: string,
    target: Pick<PutTask, 'doc' | 'existing'>,
    request: PutRequest,
  ): Promise<Applied> {
    const declared = this.#declared(caller, id, target.doc, request.type)
    const value = declared ? declared.fields(request.value) : request.value
    const put = await this.#options.content.preparePut({ caller, ...target, request: { ...request, value }, declared })
    return withBudget(requestBudget(this.#options.limits), () => put(this.#moment(request)))
  }

  /** Returns a function that converts a time of the caller's clock to the server's. */
  #clockOf({ sentAtMs }: Pick<PutRequest, 'sentAtMs'>): (ms: number) => number {
    const apartMs = sentAtMs === undefined ? 0 : this.#options.nowMs() - sentAtMs
    // Correcting for the request's own delay would let its writes beat ones that were made just after them.
    const skewMs = apartMs >= 0 && apartMs < DELAY_MS_MAX ? 0 : apartMs
    return (ms) => Math.max(1, ms + skewMs)
  }

  async remove(
    caller: Caller,
    id: string,
    { idempotency, precondition }: Pick<PutRequest, 'idempotency' | 'precondition'>,
  ): Promise<DocumentState> {
    await this.#options.gate.require({ action: 'delete', principal: caller, document: id, door: 'http' })
    const again = async (before: ShortAnswer): Promise<DocumentState> => before
    const standIn = (): Doc => this.#newDocument(caller, id)
    return this.#options.committer.commitRequest({ caller, id, idempotency, again, standIn }, async (loaded) => {
      requireNone(denial(this.#rights(id, loaded).of(caller), 'owner'))
      const { head, doc } = requireExisting(loaded, id, this.#storeId)
      precondition?.(this.#state(head))
      // The tombstone records the document's version vector at the time of deletion.
      const change = new Uint8Array(Buffer.from(JSON.stringify(doc.version())))
      const entries = [{ change, attributes: entryAttributes(caller, { type: 'delete' }, this.#moment()) }]
      const { type } = documentAttributes(head)
      return { doc: undefined, type, entries, answer: (next) => this.#state(next) }
    })
  }

  async ops(caller: Caller, id: string, request: OpsRequest): Promise<OpsAnswer> {
    const branch = request.branch === undefined ? undefined : branchId(caller, request.branch)
    const [made, convert] = [request.madeAtMs, this.#clockOf(request)]
    if (typeof made === 'object' && made.length !== request.ops.length) {
      throw new ServerError('OP_INVALID', `"madeAtMs" has ${made.length} times for ${request.ops.length} operations`)
    }
    const madeAtMs = typeof made === 'number' ? convert(made) : made?.map(convert)
    return withLazyIds(await this.#ops(caller, id, { ...request, branch, madeAtMs }))
  }

  async #ops(caller: Caller, id: string, request: OpsRequest): Promise<OpsAnswer> {
    // Read access is required too, because the response contains the document and other nodes' operations.
    await this.#options.gate.require(reading(caller, id, 'http'))
    await this.#options.gate.require(operating(caller, id, request), () => this.#previewOps(caller, id, request))
    if (request.ops.length > this.#options.limits.requestOpsMax) {
      throw new ServerError(
        'TOO_MANY_OPS',
        `the request has ${request.ops.length} operations, but the limit is ${this.#options.limits.requestOpsMax}`,
      )
    }
    const { type, since, idempotency } = request
    const migrating = type === 'doc' && since.version === 0 && this.#options.hooks.schemas?.migrate(caller, id)
    if (migrating) await migrating
    const again = async (before: ShortAnswer, loaded: LoadedDocument | undefined): Promise<OpsAnswer> => {
      // If the document has since been deleted or recreated, do not respond with its current data.
      if (loaded?.doc === undefined || loaded.head.incarnation !== before.incarnation) {
        requireOpaqueKey(caller, idempotency)
        return { ...before, ops: [], truncated: true }
      }
      requireNone(denial(this.#rights(id, loaded).of(caller), 'reader'))
      const others = await this.#others(caller, { ...loaded, doc: loaded.doc }, since.version)
      return { ...before, ...this.#state(loaded.head), ...shown(loaded.doc, request), ...others }
    }
    const write = { caller, id, idempotency, again, input: request.ops }
    return this.#options.committer.commitRequest(write, async (loaded, room) => {
      const rights = this.#rights(id, loaded)
      requireNone(denialOf(rights, caller, request))
      rights.applied(caller)
      const existing = this.#forOps(loaded, caller, id, request)
      request.precondition?.(loaded && this.#state(existing.head))
      const { doc } = existing
      await this.#requireRoom(caller, id, loaded === undefined)
      const others =
        loaded === undefined ? { ops: [], truncated: false } : await this.#others(caller, existing, since.version)
      const apply = await this.#prepare(caller, id, existing, request)
      const requireValid = this.#validation(caller, id, doc)
      const requireFit = room.beforeEdit(doc)
      const moment = this.#moment(request)
      const from = request.changesFrom
      const { result, changes } =
        loaded !== undefined && from === existing.head.version
          ? recordChanges(doc, type, () => apply(moment))
          : { result: apply(moment), changes: undefined }
      requireValid()
      const { entries, createdIds } = result
      const known = from === undefined || changes === undefined ? undefined : { changes: { from, steps: changes } }
      if (since.version < existing.head.version && since.version > 0) {
        this.#options.observer?.merged(entries.length, type)
      }
      // A request with a client-supplied idempotency key needs its own version. A new document needs a first change.
      const isRepeatable = request.idempotency !== undefined && request.idempotency.keptMs === undefined
      if (entries.length === 0 && (isRepeatable || loaded === undefined)) {
        entries.push(entryOf(caller, doc, { type: 'none' }, moment, () => {}))
      }
      this.#options.hooks.checkContent(doc)
      requireFit(entries)
      await this.#requireRoom(caller, id, loaded === undefined, entries)
      const answer = (head: DocumentHead): OpsAnswer => ({
        ...this.#state(head),
        ...basedOn(head, result.since),
        ...(known ?? shown(doc, request)),
        ...(createdIds.length > 0 && { createdIds }),
        ...others,
      })
      return { doc, type, entries, access: rights.created, answer }
    })
  }

  #previewOps(caller: Caller, id: string, request: OpsRequest): Promise<WritePreview> {
    const { type } = request
    const write = async (copy: ExistingDocument): Promise<void> => {
      const apply = await this.#prepare(caller, id, copy, request)
      apply(this.#moment(request))
    }
    return this.#options.previews.of({ tenant: caller.tenant, id }, { type, write })
  }

  async #prepare(
    caller: Caller,
    id: string,
    existing: ExistingDocument,
    request: FeatureOpsRequest,
  ): Promise<ApplyOperations> {
    // A revert creates nothing that the document has not held before.
    const isRevert = request.ops.every(({ type }) => type === 'revert')
    // Copied, because a preview or a conflict repeats the write.
    const budget = isRevert ? undefined : { ...(request.budget ?? requestBudget(this.#options.limits)) }
    const apply = await withBudget(budget, () => this.#operations(caller, id, existing, request))
    return (moment) => withBudget(budget, () => apply(moment))
  }

  #operations(
    caller: Caller,
    id: string,
    existing: ExistingDocument,
    request: FeatureOpsRequest,
  ): Promise<ApplyOperations> {
    if (request.prepare) return request.prepare(existing)
    const declared = this.#declared(caller, id, existing.doc, request.type)
    const completed = declared ? { ...request, ops: request.ops.map((op) => declared.operation(op)) } : request
    return this.#options.content.prepareOperations(caller, existing, completed, declared)
  }

  #declared({ tenant }: Caller, id: string, doc: Doc, type: DocumentType): Declared | undefined {
    return type === 'doc' ? this.#options.hooks.schemas?.declared({ tenant, id }, doc) : undefined
  }

  /** Call the result after the edit. It throws `VALUE_INVALID` if the edit has broken a constraint. */
  #validation({ tenant }: Caller, id: string, doc: Doc): () => void {
    const check = this.#options.hooks.schemas?.checkEdit({ tenant, id }, doc, 'http')
    return () => {
      const reason = check?.()
      if (reason !== undefined) throw new ServerError('VALUE_INVALID', reason)
    }
  }

  /** Returns the document to change. Creates one if none exists and `since` is 0. */
  #forOps(
    loaded: LoadedDocument | undefined,
    caller: Caller,
    id: string,
    { type, since }: OpsRequest,
  ): ExistingDocument {
    this.#options.hooks.losses?.shown(caller, { tenant: caller.tenant, id }, loaded?.head, since)
    if (loaded === undefined && since.version === 0) {
      const doc = this.#newDocument(caller, id)
      const head = newHead({ tenant: '', id }, doc, { type, base: 0 })
      return { head, doc, arrivals: new Arrivals(), bytes: 0, weight: 0 }
    }
    const existing = requireExisting(loaded, id, this.#storeId)
    this.#options.hooks.checkContent(existing.doc)
    checkType(existing, type)
    checkSince(existing, since, this.#storeId)
    return existing
  }

  /** Returns the operations that other nodes made after version `since`. */
  async #others(
    caller: Caller,
    { head }: ExistingDocument,
    since: number,
  ): Promise<Pick<OpsAnswer, 'ops' | 'truncated'>> {
    const limit = this.#options.limits.answerOpsMax
    const after = Math.max(since, documentAttributes(head).base, head.compactedVersion)
    const entries = since >= head.version ? [] : await this.#options.store.log(head.key, { after, limit })
    const last = entries.at(-1)
    const gap = entries[0] !== undefined && entries[0].version !== after + 1
    const more = gap || (last !== undefined && last.version < head.version)
    return {
      ops: entries.map(loggedOperation).filter(({ node }) => node !== caller.node),
      truncated: more || (head.compactedVersion > 0 && since < head.compactedVersion),
    }
  }

  #rights(document: string, loaded: LoadedDocument | undefined): Rights {
    const { permissions } = this.#options
    return new Rights({ permissions, document, grants: grantsOf(loaded?.head), exists: loaded?.doc !== undefined })
  }

  /**
   * Throws `QUOTA_EXCEEDED` if the tenant is out of storage. Called twice: before the document is changed, since a
   * later rejection forces a reload, and again when the size of the entries is known.
   */
  async #requireRoom({ tenant }: Caller, id: string, isNew: boolean, entries: readonly NewEntry[] = []): Promise<void> {
    const bytes = entries.reduce((sum, { change }) => sum + change.length, 0)
    const more = { documents: isNew ? 1 : 0, bytes: Math.max(1, bytes) }
    const excess = await this.#options.hooks.beforeCommit(tenant, more, id)
    if (excess !== undefined) throw excessError(excess)
  }

  #state(head: DocumentHead): DocumentState {
    return stateOf(head, this.#storeId)
  }

  #moment({ message, madeAtMs }: Pick<OpsRequest, 'message' | 'madeAtMs'> = {}): Moment {
    const { nowMs, limits } = this.#options
    return { nowMs: nowMs(), driftMsMax: limits.clockDriftMsMax, message, madeAtMs: [madeAtMs].flat().at(-1) }
  }

  #newDocument({ tenant }: Caller, id: string): Doc {
    const { actor, newIncarnation, hooks } = this.#options
    const incarnation = newIncarnation() + (hooks.schemas?.incarnationSuffix({ tenant, id }) ?? '')
    return residentDoc(actor, incarnation)
  }
}

function denialOf(rights: Rights, caller: Caller, request: FeatureOpsRequest): string | undefined {
  const [permission, fields] = [rights.of(caller), fieldsOf(request)]
  const isSuggesting = rights.exists && !request.prepare && request.ops.every(({ type }) => type === 'suggest')
  return isSuggesting && fields !== 'all' ? suggestionDenial(permission, fields) : writeDenial(permission, fields)
}

/** Returns the member `since` of a response. The empty document has version 0 in every incarnation. */
function basedOn(head: DocumentHead, since: number | undefined): Pick<OpsAnswer, 'since'> {
  return since === undefined ? {} : { since: since > documentAttributes(head).base ? since : 0 }
}

/** Returns the snapshot and ids to include in the response to an operations request. */
function shown(doc: Doc, { type, withoutSnapshot, withIds }: OpsRequest): Pick<OpsAnswer, 'snapshot' | 'idRuns'> {
  return {
    ...(withoutSnapshot ? {} : { snapshot: documentValue(doc, type) }),
    ...(withIds ? idsOf(doc, type) : {}),
  }
}

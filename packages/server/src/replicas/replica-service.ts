/** Implements the document routes on the documents of a node. */
import { type Doc, limits } from '@joinery/core'
import { documentValue, type Scheduler } from '@joinery/sync'
import { contextOf, createdBy } from '../content/entries.ts'
import { convertersFor, convertersForOperations } from '../content/prepare.ts'
import type { WriteContext } from '../content/records/context.ts'
import { applyTo, put } from '../content/records/operations.ts'
import { withRecordIds } from '../content/records/record-ids.ts'
import type { Converters } from '../content/rich-text/convert.ts'
import { loadConverters } from '../content/rich-text/load.ts'
import { richTextIn } from '../content/rich-text/read.ts'
import { ValueStream } from '../documents/value-stream.ts'
import { ServerError } from '../errors.ts'
import type { DocumentApi } from '../http/routes/document-routes.ts'
import type {
  Caller,
  DocumentListAnswer,
  DocumentListOptions,
  DocumentState,
  DocumentValue,
  GetOptions,
  OpsAnswer,
  OpsRequest,
  PutAnswer,
  PutRequest,
  WatchOptions,
} from '../types.ts'
import { refuseUnsupported, unlessMissing } from './refusals.ts'
import type { ReplicaHost } from './replica-host.ts'
import { existingState, requireCurrent, stateOf } from './state.ts'

export interface ReplicaClocks {
  readonly scheduler: Scheduler
  /** Returns the Unix time in milliseconds. */
  readonly wallMs: () => number
}

interface Write {
  readonly request: Pick<PutRequest, 'type' | 'message' | 'precondition'>
  readonly converters: Converters | undefined
  readonly apply: (doc: Doc, context: WriteContext, before: DocumentState | undefined) => void
}

export class ReplicaService implements DocumentApi {
  readonly #host: ReplicaHost
  readonly #clocks: ReplicaClocks

  constructor(host: ReplicaHost, clocks: ReplicaClocks) {
    this.#host = host
    this.#clocks = clocks
  }

  async put(caller: Caller, id: string, request: PutRequest): Promise<PutAnswer> {
    refuseUnsupported({ branch: request.branch, madeAtMs: request.madeAtMs })
    const { doc, created } = await this.#write(caller, id, {
      request,
      converters: await convertersFor({ loadConverters }, request.value),
      apply: (target, context) => put(target, 'doc', request.value, context),
    })
    return { ...stateOf(id, doc), value: documentValue(doc, 'doc'), created }
  }

  async ops(caller: Caller, id: string, request: OpsRequest): Promise<OpsAnswer> {
    const { ops, since, branch, hold, madeAtMs } = request
    refuseUnsupported({ branch, hold, madeAtMs })
    const createdIds: string[] = []
    const { doc, created } = await this.#write(caller, id, {
      request,
      converters: await convertersForOperations({ loadConverters }, ops),
      apply(target, context, before) {
        requireCurrent(since, before)
        for (const op of ops) {
          const createdId = createdBy(applyTo(target, 'doc', op, context))
          if (createdId !== undefined) createdIds.push(createdId)
        }
      },
    })
    return {
      ...stateOf(id, doc),
      ...(!request.withoutSnapshot && { snapshot: documentValue(doc, 'doc') }),
      ...(createdIds.length > 0 && { createdIds }),
      ops: [],
      truncated: !created && since.version === 0,
    }
  }

  /** Resolves to the document once the write is durable. It may have later changes by then. */
  async #write(caller: Caller, id: string, { request, converters, apply }: Write): Promise<Written> {
    const { type, message, precondition } = request
    if (type !== 'doc') throw new ServerError('TYPE_MISMATCH', 'all documents of a node have the type "doc"')
    refuseUnsupported({ message })
    let written: Written | undefined
    await this.#host.edit(id, (doc) => {
      const before = existingState(id, doc)
      precondition?.(before)
      const moment = { nowMs: this.#clocks.wallMs(), driftMsMax: limits.clockDriftMsMax }
      apply(doc, contextOf(caller, doc, moment, { converters }), before)
      written = { doc, created: before === undefined }
    })
    if (written !== undefined && existingState(id, written.doc) !== undefined) return written
    throw new ServerError('VALUE_INVALID', 'a node cannot create a document without content')
  }

  async get(_: Caller, id: string, { version, richText, recordIds, bytes }: GetOptions = {}): Promise<DocumentValue> {
    refuseUnsupported({ version })
    const converters = richText && (await loadConverters())
    return await this.#host.read(id, (doc) => {
      const value = richText && converters ? richTextIn(doc, richText, converters) : documentValue(doc, 'doc')
      return {
        ...stateOf(id, doc),
        value: recordIds ? withRecordIds(doc.find([]), value) : value,
        ...(bytes && { bytes: Buffer.from(doc.snapshot()).toString('base64') }),
      }
    })
  }

  async remove(...[, id, , options]: Parameters<DocumentApi['remove']>): Promise<DocumentState> {
    const state = await this.#state(id)
    options?.precondition?.(state)
    await this.#host.delete(id)
    return state
  }

  async list(_: Caller, { prefix = '', cursor, limit }: DocumentListOptions): Promise<DocumentListAnswer> {
    const after = Buffer.from(cursor ?? '')
    const ids = (await this.#host.list())
      .flatMap((id) => (id.startsWith(prefix) ? [Buffer.from(id)] : []))
      .filter((id) => id.compare(after) > 0)
      .sort(Buffer.compare)
    const page = ids.slice(0, limit).map(String)
    const states = await Promise.all(page.map((id) => unlessMissing(this.#state(id))))
    const documents = states.filter((state) => state !== undefined)
    return { documents, ...(ids.length > limit && { cursor: page.at(-1) as string }) }
  }

  #state(id: string): Promise<DocumentState> {
    return this.#host.read(id, (doc) => stateOf(id, doc))
  }

  /** Always begins with the whole value, because earlier versions are not kept. */
  async watch(caller: Caller, id: string, { onEvent }: WatchOptions): Promise<() => void> {
    const { scheduler } = this.#clocks
    const first = await this.get(caller, id)
    const stream: ValueStream = new ValueStream(async () => {
      const value = await unlessMissing(this.get(caller, id))
      if (value?.incarnation === first.incarnation) return value
      stream.ended('deleted')
      return first
    }, scheduler)
    onEvent({ kind: 'snapshot', value: first })
    // The listener runs inside the replication engine, which must not be entered again.
    const unwatch = this.#host.watch(id, () => queueMicrotask(() => stream.wake()))
    const stop = stream.listen(first, onEvent)
    return () => {
      unwatch()
      stop()
    }
  }
}

interface Written {
  readonly doc: Doc
  readonly created: boolean
}

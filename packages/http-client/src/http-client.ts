/**
 * The HTTP API client. Writes are stored in a local queue first and sent in the background.
 *
 *     const client = await createHttpClient({ url: 'http://127.0.0.1:8080', tenant: 'home', nodeId: 'phone' })
 *     const pushed = await client.pushOps('shopping', 'orset', [{ type: 'add', elem: 'milk' }])
 *     client.view('shopping')?.value // ['milk'], online or not
 *     await pushed.saved()
 */

import type { JsonValue, Path } from '@joinery/core'
import type { DocumentType, LaterType, Operation } from '@joinery/sync'
import { contentRequests } from './content.ts'
import { ClientError, refuse } from './errors.ts'
import { facadeOf } from './facade.ts'
import { type Fetch, type Host, systemFetch, systemHost } from './host.ts'
import { createTransport, type Transport } from './http/transport.ts'
import { type ClientLimits, defaultClientLimits } from './limits.ts'
import { checkNames } from './names.ts'
import { Outbox } from './outbox/outbox.ts'
import { type Pushed, pushOps, pushPut, pushRemove } from './outbox/push.ts'
import { type Contents, handleOf, type Meta, parseRecords } from './outbox/records.ts'
import { createWriter, type Writer } from './outbox/writer.ts'
import { memoryQueue } from './queue/memory.ts'
import type { Queue } from './queue/port.ts'
import { createReads, type Reads } from './reads.ts'
import { discardRefused, listRefused, retryRefused } from './refused.ts'
import { createSender, type Sender } from './sender.ts'
import type {
  ClientStatus,
  ContentRequests,
  DocumentPage,
  DocumentState,
  DocumentValue,
  HttpClient,
  LogPage,
  Mutation,
  Pulled,
  RefusedRequests,
  RichTextFormat,
  RichTextValue,
  View,
} from './types.ts'
import { viewJson } from './view/document-view.ts'

/** Options of `createHttpClient`. */
export interface HttpClientOptions {
  /** The server's base URL, without `/v1`. */
  readonly url: string
  /** The tenant whose documents the client accesses. Tenants share no documents. */
  readonly tenant: string
  /** The name of this replica, 1 to 128 bytes in UTF-8. Each device and each queue needs its own name. */
  readonly nodeId: string
  /** The API key to send with each request. Omit it if the server requires none. */
  readonly apiKey?: string
  /** Storage for pending requests; closed with the client. Default: an in-memory queue, lost on exit. */
  readonly queue?: Queue | Promise<Queue>
  /** Whether to send at once. If false, sending starts with `flush` or `pull`, and is still retried. Default: true. */
  readonly autoSend?: boolean
  /** Makes the HTTP requests. Default: the platform's `fetch`. */
  readonly fetch?: Fetch
  /** Clock, timers and randomness. */
  readonly host?: Host
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<ClientLimits>
}

const MEMBERS = [
  'put',
  'remove',
  'pushOps',
  'get',
  'list',
  'pull',
  'log',
  'getRecords',
  'getRichText',
  'setRichText',
  'restore',
  'view',
  'saved',
  'flush',
  'status',
  'subscribe',
  'refused',
  'close',
] as const

/**
 * Creates a client and loads its queue. Throws `CLIENT_ARGUMENT`, `CLIENT_QUEUE_FOREIGN` if the queue belongs to
 * another node or tenant, or any error from opening the queue.
 */
export async function createHttpClient(options: HttpClientOptions): Promise<HttpClient & ContentRequests> {
  const queue = await (options.queue ?? memoryQueue())
  try {
    checkNames(options)
    const contents = parseRecords(await queue.read())
    const meta = contents.meta ?? firstMeta(options)
    if (meta.tenant !== options.tenant || meta.nodeId !== options.nodeId) {
      refuse('CLIENT_QUEUE_FOREIGN', `the queue belongs to node "${meta.nodeId}" of tenant "${meta.tenant}"`)
    }
    return facadeOf(new QueueingClient(options, queue, { ...contents, meta }), MEMBERS)
  } catch (error) {
    await queue.close()
    throw error
  }
}

/** Sequence numbers start at the current time, so that a new queue does not reuse the numbers of a lost queue. */
function firstMeta({ tenant, nodeId, host = systemHost }: HttpClientOptions): Meta {
  return { tenant, nodeId, nextUid: Math.floor(host.nowMs()), shift: 0, offsetMs: 0, lastMicros: 0 }
}

class QueueingClient implements HttpClient, ContentRequests {
  readonly #queue: Queue
  readonly #writer: Writer
  readonly #outbox: Outbox
  readonly #transport: Transport
  readonly #sender: Sender
  readonly #reads: Reads
  readonly #content: ContentRequests
  readonly #autoSend: boolean
  readonly #listeners = new Set<() => void>()
  readonly #closing = new AbortController()
  #online: boolean | undefined
  #lastError: ClientError | undefined
  #closed: Promise<void> | undefined

  readonly refused: RefusedRequests = {
    list: () => listRefused(this.#outbox),
    retry: async (handle) => this.#queued(() => retryRefused(this.#outbox, handle)),
    discard: async (handle) => {
      this.#requireOpen()
      await discardRefused(this.#outbox, handle)
    },
    export: () => JSON.stringify(listRefused(this.#outbox), null, 2),
  }

  constructor(options: HttpClientOptions, queue: Queue, contents: Contents & { readonly meta: Meta }) {
    const { apiKey, fetch = systemFetch, host = systemHost, autoSend = true } = options
    const limits = { ...defaultClientLimits, ...options.limits }
    this.#queue = queue
    this.#writer = createWriter(queue)
    this.#outbox = new Outbox({ contents, writer: this.#writer, host, limits, changed: () => this.#changed() })
    this.#transport = createTransport({ ...options, apiKey, fetch, host, limits })
    const parts = { outbox: this.#outbox, transport: this.#transport, contact: this.#contact.bind(this) }
    this.#sender = createSender(parts)
    this.#reads = createReads({ ...parts, closing: this.#closing.signal })
    this.#content = contentRequests({ ...parts, closing: this.#closing.signal })
    this.#autoSend = autoSend
    if (autoSend) this.#sender.wake()
  }

  #changed(): void {
    for (const listener of this.#listeners) listener()
  }

  #contact(online: boolean, error: ClientError | undefined): void {
    if (this.#closing.signal.aborted) return
    const isNews = online !== this.#online || error?.code !== this.#lastError?.code
    this.#online = online
    this.#lastError = error
    if (isNews) this.#changed()
  }

  put(id: string, type: DocumentType | LaterType, value: JsonValue): Promise<Mutation> {
    return this.#queued(() => pushPut(this.#outbox, checkId(id), type as DocumentType, value))
  }

  remove(id: string): Promise<Mutation> {
    return this.#queued(() => pushRemove(this.#outbox, checkId(id)))
  }

  pushOps(id: string, type: DocumentType | LaterType, ops: readonly Operation[]): Promise<Mutation> {
    return this.#queued(() => pushOps(this.#outbox, checkId(id), type as DocumentType, ops))
  }

  async #queued(push: () => Pushed): Promise<Mutation> {
    this.#requireOpen()
    const { handle, durable } = push()
    const { promise } = this.#outbox.waiter(handle)
    await durable
    if (this.#autoSend) this.#sender.wake()
    return { handle, saved: () => promise }
  }

  async get(id: string): Promise<DocumentValue> {
    this.#requireOpen()
    return this.#reads.get(checkId(id))
  }

  async list(options?: Parameters<HttpClient['list']>[0]): Promise<DocumentPage> {
    this.#requireOpen()
    return this.#reads.list(options)
  }

  async pull(id: string): Promise<Pulled> {
    this.#requireOpen()
    await this.#sender.flush()
    return this.#reads.pull(checkId(id))
  }

  async log(id: string, options?: Parameters<HttpClient['log']>[1]): Promise<LogPage> {
    this.#requireOpen()
    return this.#reads.log(checkId(id), options)
  }

  async getRecords(id: string): Promise<DocumentValue> {
    this.#requireOpen()
    return this.#content.getRecords(checkId(id))
  }

  async getRichText<F extends RichTextFormat>(id: string, path: Path, format: F): Promise<RichTextValue<F>> {
    this.#requireOpen()
    return this.#content.getRichText(checkId(id), path, format)
  }

  async setRichText<F extends RichTextFormat>(
    read: RichTextValue<F>,
    value: RichTextValue<F>['value'],
  ): Promise<DocumentState> {
    this.#requireOpen()
    return this.#content.setRichText(read, value)
  }

  async restore(id: string, version: number): Promise<DocumentValue> {
    this.#requireOpen()
    return this.#content.restore(checkId(id), version)
  }

  view(id: string): View | undefined {
    const view = this.#outbox.view(id)
    if (view === undefined) return undefined
    const pending = this.#outbox.queueOf(id).ops
    return { id, type: view.type, value: viewJson(view), version: this.#outbox.record(id)?.base.version ?? 0, pending }
  }

  async saved(id?: string): Promise<void> {
    this.#requireOpen()
    const entries = id === undefined ? this.#outbox.entries : this.#outbox.entriesOf(id)
    await Promise.all(entries.map((entry) => this.#outbox.waiter(handleOf(entry)).promise))
  }

  async flush(): Promise<ClientStatus> {
    this.#requireOpen()
    await this.#writer.idle()
    await this.#sender.flush()
    return this.status
  }

  get status(): ClientStatus {
    const { pendingOps: pending, refused } = this.#outbox
    return { pending, refused: refused.size, online: this.#online, lastError: this.#lastError }
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    this.#closing.abort()
    this.#transport.close()
    await this.#sender.close()
    await this.#writer.idle()
    for (const { reject } of this.#outbox.waiters.values()) {
      reject(new ClientError('CLIENT_CLOSED', 'the client was closed; the request stays queued'))
    }
    this.#outbox.waiters.clear()
    this.#listeners.clear()
    await this.#queue.close()
  }

  #requireOpen(): void {
    if (this.#closed !== undefined) refuse('CLIENT_CLOSED', 'the client was closed')
  }
}

function checkId(id: string): string {
  return typeof id === 'string' && id !== '' ? id : refuse('CLIENT_ARGUMENT', '"id" must be a non-empty string')
}

/** The storage and the connections of a client. */
import type { FieldSpecs } from '@joinery/core'
import type { ClientError } from '@joinery/http-client/common'
import { Connections } from '../connection/connections.ts'
import { Replica } from '../document/replica.ts'
import type { ClientConnection } from '../document/status.ts'
import { loadLater } from '../full/load-later.ts'
import { StorageManager } from '../local/storage.ts'
import { storageError, usableStorage } from '../local/storage-error.ts'
import { unsentIn } from '../outbox/stored-edits.ts'
import { forgetDocument, forgetIdle, forgetIdleOfOthers } from '../removal/forget.ts'
import type { Backend, SendRequest } from './backend.ts'
import type { ClientContext, ReplicaOptions, Session } from './context.ts'
import type { LiveClient } from './live-client.ts'
import type { DocReplica } from './storage-provider.ts'
import type { ClientOptions, ForgetOptions } from './types.ts'

export class SyncBackend implements Backend {
  readonly storage: StorageManager
  readonly #options: ClientOptions
  readonly #client: LiveClient
  readonly #context: ClientContext
  readonly #connections: Connections

  constructor(options: ClientOptions, client: LiveClient) {
    const { context, clock, subject, user } = client
    const { host, limits } = context
    this.#options = options
    this.#client = client
    this.#context = context
    this.storage = new StorageManager({
      ...options,
      host,
      limits,
      onOpen: async (store) => {
        await user.resume(store)
        await clock.resume(store)
      },
      onMoved: (opened) => client.documents.move(opened),
      onStatus: () => client.touch(false),
    })
    const { tabs } = this.storage
    this.#connections = new Connections({
      ...options,
      host,
      limits,
      tabs,
      openSocket: (options.fetch && options.openSocket?.withFetch?.(options.fetch)) ?? options.openSocket,
      onTime: (micros) => clock.observe(micros),
      subject,
      onSubject: (named) => user.is(named),
      onChange: () => client.touch(true),
      onListed: (listed) => client.listed.emit(listed),
    })
    this.#forgetIdle().catch(() => {
      // Ignore errors: the next startup retries the cleanup, and opening a document reports storage read errors.
    })
  }

  get session(): Session {
    return this.#connections.first.session
  }

  get connection(): ClientConnection {
    return this.#connections.first.connection.state
  }

  get error(): ClientError | undefined {
    return this.#connections.credentials.error ?? this.#connections.first.connection.error
  }

  get key(): string {
    return this.#connections.key
  }

  sessionAfter(full: Session): Session | undefined {
    return this.#connections.after(full)
  }

  connectNow(): void {
    this.#connections.now()
  }

  close(): void {
    this.#connections.close()
  }

  replica<S extends FieldSpecs>(options: ReplicaOptions<S>): DocReplica<S> {
    return new Replica(options)
  }

  async request<A>(send: SendRequest<A>): Promise<A> {
    const connections = this.#connections
    const sender = { options: this.#options, context: this.#context, connections, subject: connections.subject }
    const requests = await loadLater(() => import('../connection/requests.ts'))
    return requests.request((options) => send(requests, options), sender)
  }

  async forget(context: ClientContext, id: string, options?: ForgetOptions): Promise<void> {
    const storage = await this.storage.storage
    try {
      if (storage !== undefined) await forgetDocument(storage, context, id, options)
    } catch (error) {
      throw storageError(error)
    }
  }

  async unsent(): Promise<readonly string[]> {
    const storage = await this.storage.storage
    // Wait for the server to confirm who is signed in, since unsent edits are listed per user.
    if (this.#context.person && this.#options.user === undefined) await this.#connections.firstAttempt
    try {
      const found = storage === undefined ? [] : await unsentIn(storage, this.#context)
      return found.filter((id) => !this.#client.documents.isOpen(id))
    } catch (error) {
      throw storageError(error)
    }
  }

  async #forgetIdle(): Promise<void> {
    // Clean up only when online: cleanup needs the server's store id, and an offline user needs the local copies.
    await this.#connections.firstAttempt
    if (!this.#context.session.online) return
    const storage = await usableStorage(this.#context)
    if (storage === undefined || this.#client.closed !== undefined) return
    const forget = async (id: string): Promise<void> => {
      // Skip a document that is still closing, since its last-opened time may not be written yet.
      if (!this.#client.documents.isEnding(id)) await this.#client.forget(id)
    }
    await forgetIdle(storage, this.#context, forget)
    const isOpen = (id: string): boolean => this.#client.documents.isOpen(id) || this.#client.documents.isEnding(id)
    await forgetIdleOfOthers(storage, this.#context, isOpen)
  }
}

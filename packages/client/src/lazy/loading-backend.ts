/** A placeholder backend, used until the real one has loaded. */
import type { FieldSpecs } from '@joinery/core'
import { type ClientError, refuse } from '@joinery/http-client/common'
import type { BrowserStorageOptions } from '../browser/browser-storage.ts'
import type { Backend, SendRequest } from '../client/backend.ts'
import type { ClientContext, ReplicaOptions } from '../client/context.ts'
import type { LiveClient } from '../client/live-client.ts'
import { loadLater } from '../client/load-later.ts'
import type { DocReplica } from '../client/storage-provider.ts'
import type { ClientOptions, ForgetOptions } from '../client/types.ts'
import type { ClientConnection } from '../document/status.ts'
import { connectWaitMs } from '../local/retry.ts'
import { EarlyReplica, type Loading } from './early-replica.ts'
import { EarlyStorage } from './early-storage.ts'
import { OfflineSession } from './offline-session.ts'

export class LoadingBackend implements Backend, Loading {
  readonly session: OfflineSession = new OfflineSession()
  readonly storage: EarlyStorage
  readonly key = ''
  readonly closing: Promise<void>
  readonly #options: ClientOptions
  readonly #place: BrowserStorageOptions
  readonly #client: LiveClient
  #failures = 0
  #cancelRetry: (() => void) | undefined
  attempt: Promise<Backend>
  error: ClientError | undefined

  constructor(options: ClientOptions, place: BrowserStorageOptions, client: LiveClient) {
    this.#options = options
    this.#place = place
    this.#client = client
    this.closing = client.documents.closing
    this.storage = new EarlyStorage(place, client)
    this.attempt = this.#try()
  }

  get connection(): ClientConnection {
    return this.error === undefined ? 'connecting' : 'offline'
  }

  sessionAfter(): undefined {
    // The offline session is never full.
  }

  replica<S extends FieldSpecs>(options: ReplicaOptions<S>): DocReplica<S> {
    return new EarlyReplica(options, this)
  }

  async request<A>(send: SendRequest<A>): Promise<A> {
    return (await this.attempt).request(send)
  }

  async forget(context: ClientContext, id: string, options?: ForgetOptions): Promise<void> {
    return (await this.attempt).forget(context, id, options)
  }

  async unsent(): Promise<readonly string[]> {
    return (await this.attempt).unsent()
  }

  connectNow(): void {
    if (this.#cancelRetry === undefined) return
    this.close()
    this.attempt = this.#try()
  }

  close(): void {
    this.#cancelRetry?.()
    this.#cancelRetry = undefined
  }

  #try(): Promise<Backend> {
    const attempt = this.#load()
    attempt.catch((error: ClientError) => {
      const { context, closed } = this.#client
      if (closed !== undefined) return
      this.error ??= error
      const waitMs = connectWaitMs(context, this.#failures)
      if (error.code === 'CLIENT_OFFLINE') this.#cancelRetry = context.host.setTimer(waitMs, () => this.connectNow())
      this.#failures += 1
      this.#client.touch(true)
    })
    return attempt
  }

  async #load(): Promise<Backend> {
    const { startBackend } = await loadLater(() => import('./start-backend.ts'))
    const { storage } = this
    await storage.stopReading()
    if (storage.isClosed) refuse('CLIENT_CLOSED', 'the client was closed')
    const client = this.#client
    const backend = startBackend(this.#options, this.#place, client, storage.hasRead)
    client.backend = backend
    // If the client is closing, disconnect. The storage stays open so that the last edits can be written.
    if (client.closed !== undefined) backend.close()
    for (const followed of this.session.followed) backend.session.add(followed)
    storage.continueIn(backend.storage)
    client.touch(true)
    return backend
  }
}

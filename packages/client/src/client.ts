/**
 * The client: documents on the device that change at once, online or not, and are kept in sync with the server.
 *
 *     const client = createClient({ url: 'http://127.0.0.1:8080', tenant: 'home', nodeId: 'phone' })
 *     const list = client.open('shopping', defineSchema({ items: orSet<string>() }))
 *     await list.ready
 *     list.change((root) => root.items.add('milk'))
 *     await list.saved()
 */

import { encodeUtf8, type FieldSpecs, type Schema } from '@joinery/core'
import { checkNames, type Host, refuse, systemHost } from '@joinery/http-client/common'
import type { DocumentRequestOptions } from '@joinery/http-client/document-requests'
import { facadeOf } from '@joinery/http-client/internal'
import { type Listed, textBytesMax } from '@joinery/sync'
import { openPlatformSocket } from '@joinery/transport/websocket'
import type { Client, ClientOptions, ClientStatus, ForgetOptions } from './client-types.ts'
import { Connections, type ConnectionsOptions } from './connection/connections.ts'
import { DeviceUser } from './connection/device-user.ts'
import type * as Requests from './connection/requests.ts'
import { ServerClock } from './connection/server-clock.ts'
import { type ClientContext, ofPresentPerson } from './context.ts'
import type { OpenDoc, OpenOptions } from './document-types.ts'
import { Documents } from './documents.ts'
import { drawActor, onNetwork } from './host.ts'
import { defaultLiveLimits } from './limits.ts'
import { Listeners, Watched } from './listeners.ts'
import { loadLater } from './load-later.ts'
import { forgetDocument, forgetIdle, forgetIdleOfOthers } from './local/forget.ts'
import { unsentIn } from './local/load.ts'
import { retryUntil } from './local/retry.ts'
import { StorageManager } from './local/storage.ts'
import { storageError } from './local/storage-error.ts'
import { usableStorage } from './local/usable-storage.ts'
import { exposeParts } from './parts.ts'
import type { StorageProvider } from './storage-provider.ts'

/**
 * Makes a client, which connects by itself. Throws `CLIENT_ARGUMENT`. Later failures, also of opening the storage, are in `status`.
 */
export function createClient(options: ClientOptions): Client {
  checkNames(options)
  requireHere('WebSocket', 'openSocket', options)
  requireHere('crypto', 'randomBytes', options)
  return new LiveClient(options).facade
}

function requireHere(name: string, option: 'openSocket' | 'randomBytes', options: ClientOptions): void {
  if (options[option] === undefined && !(name in globalThis)) {
    refuse('CLIENT_ARGUMENT', `this platform has no ${name}: pass \`${option}\``)
  }
}

const MEMBERS = ['open', 'delete', 'forget', 'unsent', 'status', 'onStatus', 'connectNow', 'close'] as const

class LiveClient implements Client {
  readonly facade: Client = facadeOf(this as LiveClient, MEMBERS)
  readonly #options: ClientOptions
  readonly #connections: Connections
  readonly #context: ClientContext
  readonly #user: DeviceUser
  readonly #documents: Documents
  readonly #status: Watched<ClientStatus>
  readonly #storage: StorageManager
  readonly #endNetwork: () => void
  readonly #listed = new Listeners<[Listed]>()
  #closed: Promise<void> | undefined

  constructor(options: ClientOptions) {
    this.#options = options
    const { tenant, nodeId, storage, randomBytes } = options
    const host = options.host ?? systemHost
    const limits = { ...defaultLiveLimits, ...options.limits }
    const clock = new ServerClock(host, limits)
    const subject = options.user === undefined ? undefined : `user:${options.user}`
    const user = this.#deviceUser(subject)
    this.#user = user
    this.#storage = new StorageManager({
      ...options,
      storage,
      host,
      limits,
      onOpen: async (store) => {
        await user.resume(store)
        await clock.resume(store)
      },
      onMoved: (opened) => this.#documents.move(opened),
      onStatus: () => this.#touch(false),
    })
    const { tabs } = this.#storage
    this.#connections = new Connections({
      ...options,
      host,
      limits,
      tabs,
      openSocket: this.#openSocket(host),
      onTime: (micros) => clock.observe(micros),
      subject,
      onSubject: (named) => user.is(named),
      onChange: () => this.#touch(true),
      onListed: (listed) => this.#listed.tell(listed),
    })
    this.#context = {
      tenant,
      get turn() {
        return user.turn
      },
      get scope() {
        return user.scopeOf(this.turn)
      },
      get person() {
        return this.turn.person
      },
      storageName: (storage as StorageProvider | undefined)?.name,
      nodeId,
      session: this.#connections.first.session,
      sessionAfter: (full) => this.#connections.after(full),
      host,
      limits,
      clock,
      readHistory: (id, query) => this.#request(({ readHistory }, options) => readHistory(id, query, options)),
      migrate: (id, change) => this.#request(({ migrateDocument }, options) => migrateDocument(id, change, options)),
      request: (send) => this.#request((_, options) => send(options)),
      randomBytes,
      undoGrouping: options.undoGrouping,
      drawActorId: () => drawActor(nodeId, clock.nowMs, randomBytes).id,
      storage: () => this.#storage.storage,
      tabs,
      writeAhead: this.#storage.writeAhead,
      shelf: () => this.#storage.shelf(),
      onStorageError: (error) => this.#storageFailed(error),
    }
    this.#documents = new Documents({
      context: this.#context,
      connection: () => this.#connections.first.connection.state,
      onStatus: () => this.#touch(false),
      isDurable: () => this.#storage.status.durable,
    })
    this.#status = new Watched(() => this.#read())
    exposeParts(this.facade, {
      context: this.#context,
      listed: this.#listed,
      documents: this.#documents,
      key: () => this.#connections.key,
      request: this.#context.request,
    })
    this.#forgetIdle().catch(() => {
      // The next client tries again, and a storage that cannot be read is reported when a document is opened.
    })
    this.#endNetwork = onNetwork(() => this.connectNow())
  }

  #deviceUser(subject: string | undefined): DeviceUser {
    return new DeviceUser({
      tenant: this.#options.tenant,
      subject,
      persist: (write) => retryUntil(() => this.#closed !== undefined, write, this.#context),
      lock: () => this.#storage.tabs?.lock?.('users'),
      onTurn: () => this.#documents.changeUser(),
    })
  }

  /** Tabs share each connection of a tenant and `user`; a fragment of the address tells which. */
  #openSocket(host: Host): ConnectionsOptions['openSocket'] {
    const { openSocket: given, fetch, tenant, user } = this.#options
    const openSocket = (fetch && given?.withFetch?.(fetch)) ?? given
    const name = encodeURI(user === undefined ? tenant : `${tenant}\n${user}`)
    const shared = this.#storage.tabs?.shareSocket(openSocket ?? openPlatformSocket, () => host.nowMs())
    if (shared === undefined) return openSocket && ((url) => openSocket(url))
    return (url, connection, isGuest) => shared(`${url}#${connection}/${name}`, isGuest)
  }

  open<S extends FieldSpecs>(id: string, schema: Schema<S>, options: OpenOptions = {}): OpenDoc<S> {
    if (this.#closed !== undefined) refuse('CLIENT_CLOSED', 'the client was closed')
    if (typeof id !== 'string' || id === '' || encodeUtf8(id).length > textBytesMax) {
      refuse('CLIENT_ARGUMENT', `a document id is text of at most ${textBytesMax} bytes`)
    }
    return this.#documents.open(id, schema, options)
  }

  async delete(id: string): Promise<void> {
    await this.#request(({ deleteDocument }, options) => deleteDocument(id, options))
    this.#documents.removed.tell(id, true)
  }

  /** Sends a request beside the sessions. Every HTTP request of the client and its features goes through here. */
  async #request<A>(send: (requests: typeof Requests, options: DocumentRequestOptions) => Promise<A>): Promise<A> {
    const connections = this.#connections
    const sender = { options: this.#options, context: this.#context, connections, subject: connections.subject }
    const requests = await loadLater(() => import('./connection/requests.ts'))
    return requests.request((options) => send(requests, options), sender)
  }

  async forget(id: string, options?: ForgetOptions): Promise<void> {
    const context = ofPresentPerson(this.#context)
    await this.#documents.remove(id, async () => {
      const storage = await this.#storage.storage
      try {
        if (storage !== undefined) await forgetDocument(storage, context, id, options)
      } catch (error) {
        throw storageError(error)
      }
    })
  }

  async unsent(): Promise<readonly string[]> {
    const storage = await this.#storage.storage
    // The edits are somebody's, and only the server says whether that person is still signed in.
    if (this.#user.turn.person && this.#options.user === undefined) await this.#connections.firstAttempt
    try {
      const found = storage === undefined ? [] : await unsentIn(storage, this.#context)
      return found.filter((id) => !this.#documents.isOpen(id))
    } catch (error) {
      throw storageError(error)
    }
  }

  get status(): ClientStatus {
    return this.#status.value
  }

  onStatus(listener: () => void): () => void {
    return this.#status.listen(listener)
  }

  connectNow(): void {
    this.#connections.now()
    for (const document of this.#documents.living) document.askForRole()
  }

  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    this.#endNetwork()
    const ended = this.#documents.close()
    this.#connections.close()
    this.#status.clear()
    this.#abandon()
    await ended
    await this.#storage.close()
  }

  #storageFailed(error: unknown): void {
    this.#storage.failed(error)
    if (this.#closed !== undefined) this.#abandon()
  }

  /** Closing does not wait for a storage that fails, which `status` has reported. */
  #abandon(): void {
    if (this.#storage.error !== undefined) this.#documents.abandon()
  }

  async #forgetIdle(): Promise<void> {
    // Only the server can tell which store it has. Without it, the copies here are all that the user has.
    await this.#connections.firstAttempt
    if (!this.#context.session.online) return
    const storage = await usableStorage(this.#context)
    if (storage === undefined || this.#closed !== undefined) return
    const forget = async (id: string): Promise<void> => {
      // The record of a document that was just closed may not say yet that it was used.
      if (!this.#documents.isEnding(id)) await this.forget(id)
    }
    await forgetIdle(storage, this.#context, forget)
    const isOpen = (id: string): boolean => this.#documents.isOpen(id) || this.#documents.isEnding(id)
    await forgetIdleOfOthers(storage, this.#context, isOpen)
  }

  #touch(documents: boolean): void {
    // The parts report their status before the client is complete.
    this.#status?.touch()
    if (documents) this.#documents.touch()
  }

  #read(): ClientStatus {
    return {
      online: this.#connections.first.session.online,
      pending: this.#documents.pending,
      lastError: this.#storage.error ?? this.#connections.credentials.error ?? this.#connections.first.connection.error,
      storage: this.#storage.status,
    }
  }
}
